import * as fc from 'fast-check';
import type { Decision } from '../../../../../src/policy/evaluate.ts';
import { LEVELS } from '../../../../../src/policy/types.ts';
import { computeOutcome } from '../../../../../src/logs/simulate/model/outcome.ts';
import type { RecordedEvent } from '../../../../../src/logs/simulate/model/recorded-event.ts';
import { toGoJson } from '../../../../../src/logs/audit-log/json-text.ts';
import { event, read as find, without, type Json } from '../events.ts';
import { anyName, anyText, countBytes, insertSpacesAfter } from '../json-text.ts';

const METADATA_EVENT = event({ verb: 'update' });

function read(text: string): RecordedEvent {
  const found = find(text);
  if (found === undefined) throw new Error('no event');
  return found;
}

function decision(level: string, more: Partial<Decision> = {}): Decision {
  return { rule: 0, level, omitStages: [], omitManagedFields: false, ...more };
}

const body = fc
  .record({
    kind: anyText,
    metadata: fc.record(
      { name: anyText, managedFields: fc.array(fc.record({ manager: anyText })) },
      { requiredKeys: [] },
    ),
    data: fc.dictionary(anyName, anyText),
  })
  .map((fields): Json => fields);
const recorded = fc
  .record({
    level: fc.constantFrom('Metadata', 'Request', 'RequestResponse'),
    verb: fc.constantFrom('create', 'update', 'patch', 'get', ''),
    user: fc.record({ username: anyText, groups: fc.array(anyText) }),
    requestObject: fc.option(body, { nil: undefined }),
    responseObject: fc.option(body, { nil: undefined }),
    annotations: fc.option(
      fc.dictionary(
        fc.oneof(
          anyName,
          fc.constantFrom(
            'patch.webhook.admission.k8s.io/round_0_index_0',
            'patch.webhook.admission.k8s.io/round_1_index_0',
          ),
        ),
        anyText,
      ),
      { nil: undefined },
    ),
  })
  .map((fields): Json => ({ ...METADATA_EVENT, ...fields }));

/** Returns the event that kube-apiserver would have written after this decision. */
function applyDecision(event: Json, { level, omitManagedFields }: Decision): Json {
  const { requestObject, responseObject, annotations, ...rest } = event;
  const depth = LEVELS.indexOf(level as 'None');
  const strip = (object: unknown): unknown => {
    if (!omitManagedFields || object === undefined) return object;
    const { metadata, ...others } = object as { metadata: Json };
    return { ...others, metadata: without(metadata, 'managedFields') };
  };
  const notes = Object.entries((annotations as Json | undefined) ?? {}).filter(
    ([name]) => depth >= 2 || !name.startsWith('patch.webhook.admission.k8s.io/'),
  );
  return {
    ...rest,
    level,
    requestObject: depth < 2 ? undefined : event.verb === 'patch' ? requestObject : strip(requestObject),
    responseObject: depth < 3 ? undefined : strip(responseObject),
    // A map that was recorded empty is kept, but a map that becomes empty is omitted.
    annotations:
      notes.length === 0 && Object.keys(annotations ?? {}).length > 0
        ? undefined
        : annotations && Object.fromEntries(notes),
  };
}

test("the computed size of an event is exact for the event's original audit level and for all lower levels", async () => {
  await fc.assert(
    fc.property(
      recorded,
      fc.constantFrom('Metadata', 'Request', 'RequestResponse'),
      fc.boolean(),
      fc.constantFrom(',', ':', ',:', '{', '{}[],:'),
      (event, level, omitManagedFields, tokens) => {
        fc.pre(LEVELS.indexOf(level) <= LEVELS.indexOf(event.level as 'None'));
        const decided = decision(level, { omitManagedFields });
        const expected = countBytes(toGoJson(applyDecision(event, decided))) + 1;
        const dense = computeOutcome(read(toGoJson(event)), decided);
        expect(dense).toMatchObject({
          level,
          bytes: expected,
          missingRequestBody: false,
          missingResponseBody: false,
        });
        // Formatting does not affect the result, because sizes refer to the line that kube-apiserver writes.
        expect(computeOutcome(read(insertSpacesAfter(toGoJson(event), tokens)), decided)).toEqual(dense);
      },
    ),
    { numRuns: 1000 },
  );
});

test('the request body and the response body are measured separately', () => {
  const event = {
    ...METADATA_EVENT,
    level: 'RequestResponse',
    requestObject: { a: 1 },
    responseObject: { b: 'é' },
  };
  const outcome = computeOutcome(read(JSON.stringify(event)), decision('RequestResponse'));
  expect(outcome).toMatchObject({
    requestBody: countBytes('"requestObject":{"a":1},'),
    responseBody: countBytes('"responseObject":{"b":"é"},'),
    bytes: countBytes(JSON.stringify(event)) + 1,
  });
});

test('an event is not written if its stage is omitted or its level is None', () => {
  const event = read(JSON.stringify(METADATA_EVENT));
  expect(computeOutcome(event, decision('None'))).toBeUndefined();
  expect(computeOutcome(event, decision('Metadata', { omitStages: ['ResponseComplete'] }))).toBeUndefined();
  expect(computeOutcome(event, decision('Metadata', { omitStages: ['RequestReceived'] }))).toBeDefined();
});

test.each<[string, object, boolean, boolean]>([
  ['an update', {}, true, true],
  ['a get', { verb: 'get' }, false, true],
  ['a watch', { verb: 'watch', requestURI: '/api/v1/configmaps?watch=1' }, false, false],
  ['a denied watch', { verb: 'watch', stage: 'ResponseStarted', responseStatus: { code: 403 } }, false, true],
  ['an exec', { verb: 'create', requestURI: '/api/v1/namespaces/day/pods/web/exec' }, false, false],
  ['a RequestReceived event', { stage: 'RequestReceived' }, false, false],
  ['a request that panics', { stage: 'Panic' }, true, false],
  ['a URL', { verb: 'get', requestURI: '/healthz', objectRef: undefined }, false, false],
  [
    'a denied URL request',
    { verb: 'get', requestURI: '/metrics', objectRef: undefined, responseStatus: { code: 403 } },
    false,
    true,
  ],
  [
    'a URL that is not found',
    { verb: 'get', requestURI: '/no', objectRef: undefined, responseStatus: { code: 404 } },
    false,
    false,
  ],
])(
  'for %s recorded at Metadata, the bodies that a higher level would add are marked as missing',
  (_, fields, request, response) => {
    const event = read(JSON.stringify({ ...METADATA_EVENT, ...fields }));
    expect(computeOutcome(event, decision('RequestResponse'))).toMatchObject({
      missingRequestBody: request,
      missingResponseBody: response,
    });
    expect(computeOutcome(event, decision('Metadata'))).toMatchObject({
      missingRequestBody: false,
      missingResponseBody: false,
    });
  },
);
