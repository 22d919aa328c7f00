import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { generateAuditLog } from '../../../bench/simulate/cluster/audit-log.ts';
import type { Client } from '../../../bench/simulate/cluster/clients.ts';
import { buildLogLines } from '../../../bench/simulate/cluster/event.ts';
import { joinLines, readLog } from '../../../bench/simulate/run.ts';
import { toHttpMethod } from '../../../src/policy/request-path.ts';
import { readPolicyFile } from '../../../src/policy/content.ts';

const examples = new URL('../../../examples/', import.meta.url);
const readExample = (name: string): string => readFileSync(new URL(name, examples), 'utf8');

test('the generated log is deterministic', () => {
  const lines = [...generateAuditLog(2)].slice(0, 1000);
  expect(lines).toHaveLength(1000);
  expect(createHash('sha256').update(lines.join('\n')).digest('hex')).toBe(
    'be297a686c1b919b00e29f5478b65ad02a49193f37707aa1311231915175d5a4',
  );
});

test.each([
  ['metadata.yaml', 10, false],
  ['bodies.yaml', 3, true],
])('every generated line is an event that %s records', async (name, minutes, hasBodies) => {
  const recordedWith = readPolicyFile(readExample(`recording/${name}`)).accepted?.policy;
  if (recordedWith === undefined) throw new Error(`${name} is refused`);
  const lines = [...generateAuditLog(minutes, hasBodies)];
  const read = await readLog(joinLines(lines), { policies: [], recordedWith });
  expect(read).toMatchObject({
    recorded: { events: lines.length },
    duplicates: 0,
    foreign: 0,
    problems: { count: 0 },
    ambiguous: 0,
    recordedWith: { disagreeing: 0 },
  });
});

interface RecordedEvent {
  auditID: string;
  stage: string;
  requestURI: string;
  verb: string;
  user: Client['user'];
  sourceIPs: [string];
  userAgent: string;
  objectRef?: { name?: string; resourceVersion?: string };
  responseStatus: { code: number };
  requestReceivedTimestamp: string;
  stageTimestamp: string;
  annotations?: Record<string, string>;
}

/** Events of a real kube-apiserver, without bad requests (400), because each of those has its own message. */
const REAL = readExample('audit.jsonl')
  .trim()
  .split('\n')
  .filter((line) => !line.includes('"code":400'));

test('generated events match those of a real kube-apiserver', () => {
  expect(REAL.map(regenerateLine).map(maskRandomParts)).toEqual(REAL.map(maskRandomParts));
});

/** Returns the event as the benchmark writes it for the same request. */
function regenerateLine(line: string): string | undefined {
  const event = JSON.parse(line) as RecordedEvent;
  const request = {
    id: event.auditID,
    client: {
      user: event.user,
      ip: event.sourceIPs[0],
      agent: event.userAgent,
      reason: event.annotations?.['authorization.k8s.io/reason'] ?? '',
    },
    method: toHttpMethod(event.verb),
    uri: event.requestURI,
    status: event.responseStatus.code,
    name: event.objectRef?.name ?? '',
    resourceVersion: event.objectRef?.resourceVersion ?? '',
    startMs: Date.parse(event.requestReceivedTimestamp),
    endMs: Date.parse(event.stageTimestamp),
  };
  return buildLogLines(request, false).find(({ text }) => text.includes(`"stage":"${event.stage}"`))?.text;
}

/** Masks the nondeterministic parts: IDs, microseconds and the stage timestamp. */
function maskRandomParts(line = ''): string {
  return line.replace(/"uid":"[-0-9a-f]+"|JTI=[-0-9a-f]+|\d{3}Z"|"stageTimestamp":"[^"]+"/g, '…');
}
