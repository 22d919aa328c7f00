import * as fc from 'fast-check';
import { renderPolicy } from '../../../../src/policy/render/render.ts';
import { plainPolicy } from './policies.ts';
import { nastyString } from './strings.ts';

/** Mistakes that a user may make in a policy file, as text to insert anywhere. */
const DAMAGE = [
  ...[
    'user: [a]',
    'verb: get',
    'Rules:',
    'rules:',
    'level: None',
    '- level: None',
    'kind: Policy',
    'apiVersion: v1',
    'metadata:',
  ],
  ...[
    '  ',
    '\t',
    '\n',
    '\n\n',
    '# c',
    ' # c',
    '---',
    '---\n',
    '...\n',
    '%YAML 1.1\n',
    '- ',
    '-',
    ':',
    ': ',
    '? ',
    '[',
    ']',
    '{',
    '}',
  ],
  ...[
    ',',
    '&a',
    '*a',
    '<<: *a',
    '<<: {level: None}',
    '!!str ',
    '!x ',
    '!!binary ',
    '|\n',
    '>-\n',
    '|2\n',
    "'",
    '"',
    '\\',
    '@',
    '`',
  ],
  ...[
    'null',
    '~',
    'yes',
    'no',
    '1',
    '1.5',
    '0x10',
    '2001-01-01',
    '12:30:45',
    '""',
    "''",
    '[]',
    '{}',
    '[a, b]',
    '{a: b}',
    'true',
  ],
  ...[
    '\u0085',
    '\u2028',
    '\ufeff',
    '\r',
    '\r\n',
    '\x7f',
    '\0',
    '\u00a0',
    '😀',
    'é',
    '"\\u0041"',
    '"\\x41"',
    '"\\/"',
    '"\\ud83d\\ude00"',
  ],
];

const document = fc.oneof(
  plainPolicy.map((policy) => {
    const rendered = renderPolicy(policy);
    return rendered.ok ? rendered.yaml : '';
  }),
  plainPolicy.map((policy) => JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...policy })),
  plainPolicy.map((policy) =>
    JSON.stringify({ kind: 'Policy', apiVersion: 'audit.k8s.io/v1', ...policy }, null, 2),
  ),
  fc
    .tuple(
      fc.constantFrom('users', 'level', 'resources', 'metadata', 'omitManagedFields', 'verbs'),
      nastyString,
    )
    .map(
      ([key, text]) =>
        `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n  ${key}: ${text}\n`,
    ),
  nastyString.map(
    (text) => `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n  users: [${text}]\n`,
  ),
  nastyString.map(
    (text) => `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n  users:\n  - ${text}\n`,
  ),
);

/** Parts of strings and lists, most of them with a meaning of their own in YAML. */
const PARTS = [
  ...[
    'a',
    'b c',
    'yes',
    '1.5',
    ':',
    ': ',
    'a:',
    '?',
    '? ',
    '- ',
    ',',
    '#',
    ' # c',
    '[',
    ']',
    '{',
    '}',
    '"',
    "'",
  ],
  ...[
    '\n',
    '\n ',
    '\n   ',
    '\n    ',
    '\r\n',
    '\r',
    '\t',
    ' ',
    '\x85',
    '\u2028',
    '\\\n',
    '\\x41',
    '\\"',
    '...',
    '%',
  ],
  ...['!!str ', '!!binary ', '!!int ', '!x ', '! ', '!e!str ', '&a ', '<<: ', '|\n    ', '>-\n    ', '|2\n'],
];
const part = fc.array(fc.constantFrom(...PARTS), { maxLength: 6 }).map((parts) => parts.join(''));
const item = fc.oneof(
  part,
  fc.constantFrom('a', '"b"'),
  fc
    .tuple(fc.constantFrom('"', "'"), part)
    .map(([quote, text]) => quote + text.replaceAll(quote, '') + quote),
);
const items = fc.oneof(
  fc
    .tuple(
      fc.array(item, { minLength: 1, maxLength: 3 }),
      fc.constantFrom(', ', ',', ',\n', '\n ,\n    '),
      fc.constantFrom(']', '\n]', '\n  ]', ',]'),
    )
    .map(([texts, separator, end]) => ` [${texts.join(separator)}${end}`),
  fc
    .tuple(fc.array(item, { minLength: 1, maxLength: 3 }), fc.constantFrom('\n  - ', '\n    - '))
    .map(([texts, dash]) => dash + texts.join(dash)),
);

/** Policy files with the parts of YAML that few people use: directives, tags, merge keys, `?`, and odd indentation. */
export const rareYaml: fc.Arbitrary<string> = fc
  .tuple(
    fc.constantFrom('', '', '%YAML 1.1\n---\n', '%TAG !e! tag:yaml.org,2002:\n--- # c\n', '%YAML 1.2\n---\n'),
    fc.constantFrom('level: None\n  ', '<<: {level: None}\n  ', '? level\n  : None\n  ', '{level: None, '),
    fc.constantFrom('users:', '"users":', '!!str users:', '? users\n  :'),
    items,
    fc.constantFrom('', '\n', '\n# c', '\n...\n'),
  )
  .map(
    ([head, rule, key, list, end]) =>
      `${head}apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- ${rule}${key}${list}${rule.startsWith('{') ? '}' : ''}${end}`,
  );

interface Edit {
  at: number;
  cut: number;
  put: string;
}

const edit: fc.Arbitrary<Edit> = fc.record({
  at: fc.double({ min: 0, max: 1, noNaN: true }),
  cut: fc.constantFrom(0, 0, 0, 1, 2, 5, 20),
  put: fc.oneof({ weight: 5, arbitrary: fc.constantFrom(...DAMAGE) }, { weight: 1, arbitrary: nastyString }),
});

/** Texts that are meant to be policy files, with up to three edits. */
export const documentText: fc.Arbitrary<string> = fc
  .tuple(document, fc.array(edit, { maxLength: 3 }))
  .map(([text, edits]) => edits.reduce(applyEdit, text));

function applyEdit(text: string, { at, cut, put }: Edit): string {
  const start = Math.floor(at * text.length);
  return text.slice(0, start) + put + text.slice(start + cut);
}
