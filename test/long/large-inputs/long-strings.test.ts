import { isObjectName } from '../../../src/api/names.ts';
import { formatMessage, quoted } from '../../../src/text/escape.ts';
import { printableJson, printableYaml } from '../../../src/cli/output/terminal.ts';
import { readPolicyConfigMap } from '../../../src/operator/plan/objects/config-map.ts';
import { findPlaceholder } from '../../../src/policy/decode/describe.ts';
import { compilePolicy } from '../../../src/policy/evaluate.ts';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { parseKubernetesVersion } from '../../../src/policy/kubernetes-version.ts';
import { processorMs } from '../../support/processor-time.ts';

const LENGTH = 100_000;
/** Ten times the time of the slowest text. With quadratic time, each text would take many seconds. */
const MAX_MS = 1_500;

const PUMPS = [
  'a',
  '0',
  ' ',
  '*',
  '/',
  '-',
  '.',
  '_',
  '"',
  "'",
  '\\',
  ':',
  '%',
  '#',
  '\t',
  '\n',
  '1e',
  ' \n',
  'a ',
  '. ',
  '0:',
  '${',
  '{{',
  '\u2028',
  '\u0085',
  '\u00e9',
  '\u{1f600}',
];
const TEXTS = PUMPS.flatMap((pump) => {
  const body = pump.repeat(Math.ceil(LENGTH / pump.length));
  return [`${body}!`, `${body}x\u0085`];
});

const FIELDS: Record<string, (text: string) => object> = {
  level: (text) => ({ level: text }),
  users: (text) => ({ level: 'None', users: [text] }),
  nonResourceURLs: (text) => ({ level: 'None', nonResourceURLs: [text] }),
  group: (text) => ({ level: 'None', resources: [{ group: text }] }),
  resources: (text) => ({ level: 'None', resources: [{ group: '', resources: [text] }] }),
  'a field': (text) => ({ level: 'None', [text]: text }),
};

/** Returns the inputs that were too slow twice in a row. A single slow run may be due to garbage collection. */
function findSlowInputs(read: (text: string) => unknown): string[] {
  const time = (text: string): number => {
    const started = processorMs();
    read(text);
    return processorMs() - started;
  };
  return TEXTS.filter((text) => time(text) > MAX_MS && time(text) > MAX_MS).map((text) =>
    JSON.stringify(text.slice(0, 12)),
  );
}

test.each(Object.keys(FIELDS))(
  'a 100 KB string in %s of a policy is parsed, validated and rendered quickly',
  (field) => {
    const rule = FIELDS[field];
    expect(findSlowInputs((text) => readPolicySpec({ policy: { rules: [rule?.(text)] } }))).toEqual([]);
  },
);

test('a 100 KB user name in a policy file is parsed in under 1.5 seconds', () => {
  const file = (text: string) =>
    `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n  users: [${text}]\n`;
  expect(findSlowInputs((text) => readPolicyFile(file(JSON.stringify(text))))).toEqual([]);
  expect(findSlowInputs((text) => readPolicyFile(file(text)))).toEqual([]);
});

test.each<[string, (text: string) => unknown]>([
  ['names', isObjectName],
  ['messages', formatMessage],
  ['quotations', quoted],
  ['terminal JSON', (text) => printableJson(JSON.stringify(text))],
  ['terminal YAML', printableYaml],
  ['versions', parseKubernetesVersion],
  ['thousands of values', (text) => Array.from({ length: 3_000 }, () => findPlaceholder(text))],
  [
    'a ConfigMap',
    (text) =>
      readPolicyConfigMap({
        metadata: { annotations: { 'auditpolicy.dev/reverted': text, 'auditpolicy.dev/released-at': text } },
      }),
  ],
  ['a date', (text) => Date.parse(text)],
  [
    'URLs of a rule and of a request',
    (text) =>
      compilePolicy({ rules: [{ level: 'None', nonResourceURLs: [`${text}*`] }] })({
        user: 'u',
        groups: [],
        verb: 'get',
        namespace: '',
        apiGroup: '',
        apiVersion: '',
        resource: '',
        subresource: '',
        name: '',
        path: text,
        isResourceRequest: false,
      }),
  ],
])('a 100 KB string in %s is handled in under 1.5 seconds', (_, read) => {
  expect(findSlowInputs(read)).toEqual([]);
});
