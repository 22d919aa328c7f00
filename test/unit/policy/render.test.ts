import * as fc from 'fast-check';
import { parseDocuments } from '../../../src/policy/yaml/documents.ts';
import { sha256Hex } from '../../../src/policy/hash.ts';
import { roundTripPolicy, renderPolicy } from '../../../src/policy/render/render.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { policyFromJson, withoutEmpty } from '../../../tools/vectors/policy.ts';
import { arbitraryPolicy, buildVocabulary } from '../support/arbitraries/policies.ts';
import { hostileString, nastyString } from '../support/arbitraries/strings.ts';

function renderYaml(policy: AuditPolicy): string {
  const rendered = renderPolicy(policy);
  if (!rendered.ok) throw new Error(rendered.error);
  return rendered.yaml;
}

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\n';

describe('the rendered policy', () => {
  test('a minimal policy has the same hash when rendered here as when rendered by k0rdent', () => {
    const yaml = renderYaml({ rules: [{ level: 'Metadata' }] });
    expect(yaml).toBe(`${HEAD}rules:\n- level: Metadata\n`);
    expect(sha256Hex(yaml).slice(0, 8)).toBe('da099788');
    expect(sha256Hex(yaml)).toMatch(/^da099788[0-9a-f]{56}$/);
  });

  test('the rendered policy has sorted keys, and list items are not indented relative to their parent key', () => {
    const policy: AuditPolicy = {
      rules: [
        {
          verbs: ['get'],
          users: ['u'],
          userGroups: ['g'],
          resources: [{ resources: ['pods'], resourceNames: ['web'], group: 'apps' }, {}],
          omitStages: ['Panic'],
          omitManagedFields: false,
          nonResourceURLs: ['/x'],
          namespaces: ['n'],
          level: 'None',
        },
      ],
      omitStages: ['RequestReceived'],
      omitManagedFields: true,
    };
    expect(renderYaml(policy)).toBe(
      `${HEAD}omitManagedFields: true\nomitStages:\n- RequestReceived\nrules:\n` +
        '- level: None\n  namespaces:\n  - "n"\n  nonResourceURLs:\n  - /x\n  omitManagedFields: false\n  omitStages:\n' +
        '  - Panic\n  resources:\n  - group: apps\n    resourceNames:\n    - web\n    resources:\n    - pods\n  - {}\n' +
        '  userGroups:\n  - g\n  users:\n  - u\n  verbs:\n  - get\n',
    );
  });

  test('the rendered policy omits empty lists, an empty group and a top-level omitManagedFields: false', () => {
    const rule = {
      level: 'None',
      users: [],
      resources: [{ group: '', resources: [], resourceNames: [] }],
      verbs: [],
    };
    const yaml = renderYaml({
      rules: [rule, { level: '', resources: [] }],
      omitStages: [],
      omitManagedFields: false,
    });
    expect(yaml).toBe(`${HEAD}rules:\n- level: None\n  resources:\n  - {}\n- level: ""\n`);
  });

  test('a policy without rules can be rendered', () => {
    expect(renderYaml({})).toBe(`${HEAD}rules: null\n`);
    expect(renderYaml({ rules: [] })).toBe(`${HEAD}rules: []\n`);
  });
});

/** Renders a string as a rule's level, and returns the YAML without the `- level: ` prefix. */
function renderScalar(text: string): string {
  const yaml = renderYaml({ rules: [{ level: text }] });
  expect(yaml.startsWith(`${HEAD}rules:\n- level: `)).toBe(true);
  return yaml.slice(`${HEAD}rules:\n- level: `.length);
}

const word = 'x'.repeat(75);

describe('rendering strings', () => {
  test.each([
    ['a word', 'Metadata', 'Metadata\n'],
    ['an empty string', '', '""\n'],
    ['a word that reads as a boolean', 'yes', '"yes"\n'],
    ['a number', '0o17', '"0o17"\n'],
    ['a date', '2001-12-14', '"2001-12-14"\n'],
    ['base 60', '12:30:45', '"12:30:45"\n'],
    ['a merge key', '<<', '<<\n'],
    ['an equals sign', '=', '=\n'],
    ['a leading indicator', '*', "'*'\n"],
    ['a leading document marker', '---a', "'---a'\n"],
    ['a dash before a space', '- a', "'- a'\n"],
    ['a lone dash', '-', "'-'\n"],
    ['a dash before a letter', '-a', '-a\n'],
    ['a trailing colon', 'a:', "'a:'\n"],
    ['a colon inside', 'a:b', 'a:b\n'],
    ['a comment', 'a #b', "'a #b'\n"],
    ['a hash inside', 'a#b', 'a#b\n'],
    ['brackets inside', 'a[b]{c},d?', 'a[b]{c},d?\n'],
    ['single quotes are doubled', "'a' #", "'''a'' #'\n"],
    ['a leading space', ' a', "' a'\n"],
    ['a tab', 'a\tb', '"a\\tb"\n'],
    ['escapes', '\0\x07\b\v\f\r\x1b"\\\x01', '"\\0\\a\\b\\v\\f\\r\\e\\"\\\\\\x01"\n'],
    ['a character outside the BMP', '😀', '"\\U0001F600"\n'],
    ['a byte order mark inside', 'a\ufeff é', '"a\\uFEFF é"\n'],
    ['a leading byte order mark escapes everything', '\ufeffa\u00a0é', '"\\uFEFF\\x61\\_\\xE9"\n'],
    ['non-Latin letters', '日本語 é', '日本語 é\n'],
    ['a lone surrogate', 'a\ud83d', 'a\ufffd\n'],
    ['lines', 'a\nb', '|-\n    a\n    b\n'],
    ['lines with a final break', 'a\nb\n', '|\n    a\n    b\n'],
    ['lines with two final breaks', 'a\n\n', '|+\n    a\n\n'],
    ['only a line break', '\n', '|2+\n\n'],
    ['lines that start with a space', ' a\nb', '|2-\n     a\n    b\n'],
    ['lines with a trailing space', 'a\nb ', '"a\\nb "\n'],
    ['a space before a break', 'a \nb', '"a \\nb"\n'],
    ['lines with a tab', 'a\n\tb', '"a\\n\\tb"\n'],
    ['a line separator', 'a\u2028b', "'a\u2028    b'\n"],
    ['a line separator before a space', 'a\u2028 b', '"a\\L b"\n'],
    ['one NEL', 'a \u0085 b', 'a b\n'],
    ['three NELs', 'a\u0085\u0085\u0085b', '|-\n    a\n\n    b\n'],
    ['folds plain text beyond column 80', `${word} b`, `${word}\n    b\n`],
    ['does not fold up to column 80', `${word.slice(5)} b`, `${word.slice(5)} b\n`],
    ['does not fold at a double space', `${word}  b`, `${word}  b\n`],
    ['folds single quotes', `# ${word} b`, `'# ${word}\n    b'\n`],
    ['does not fold at the last space', `# ${word} `, `'# ${word} '\n`],
    ['folds double quotes', `\t ${word} b`, `"\\t ${word}\n    b"\n`],
    ['folds double quotes before a second space', `\t ${word}  b`, `"\\t ${word}\n    \\ b"\n`],
    ['never folds a literal block', `a\n${word} b c`, `|-\n    a\n    ${word} b c\n`],
  ])('the renderer formats a string as expected: %s', (_, text, expected) => {
    expect(renderScalar(text)).toBe(expected);
  });

  test.each(['\x7f', '\u0080', '\u009f', '\ufffe', '\uffff', 'a\u0085--- b', '\u0085...\u0085'])(
    'the string %j cannot be rendered',
    (text) => {
      const policy = { rules: [{ level: 'None', users: ['a', text] }] };
      const rendered = renderPolicy(policy);
      expect(rendered.ok ? '' : rendered.error).toMatch(
        /^rules\[0\]\.users\[1\]: U\+[0-9A-F]{4} .*is not allowed: yaml: /,
      );
    },
  );

  test('a rendering error lists every string that cannot be rendered', () => {
    const bad = '\x7f';
    const policy = {
      omitStages: [bad],
      rules: [{ level: bad, resources: [{ group: bad, resourceNames: ['a', bad] }] }],
    };
    const rendered = renderPolicy(policy);
    const error = rendered.ok ? '' : rendered.error;
    expect(error.split('; ').map((part) => part.split(':')[0])).toEqual([
      'omitStages[0]',
      'rules[0].level',
      'rules[0].resources[0].group',
      'rules[0].resources[0].resourceNames[1]',
    ]);
    expect(error).toContain('U+007F');
  });
});

/** These strings exclude U+2028 and U+2029, which the parser rejects. */
const withoutUnicodeBreaks = nastyString.map((text) => text.toWellFormed().replace(/[\u2028\u2029]/g, ' '));

describe('property-based tests', () => {
  test('a rendered policy parses back to the same policy', async () => {
    await fc.assert(
      fc.property(arbitraryPolicy(buildVocabulary(withoutUnicodeBreaks)), (policy) => {
        const [read] = parseDocuments(renderYaml(policy));
        expect(read?.problems).toEqual([]);
        expect(withoutEmpty(policyFromJson(read?.value))).toEqual(withoutEmpty(policy));
      }),
      { numRuns: 300 },
    );
  });

  test('the renderer does not treat a line that contains only U+00A0 as blank', () => {
    const policy = { rules: [{ level: 'None', users: ['\n\u00a0'] }] };
    expect(parseDocuments(renderYaml(policy))[0]?.problems).toEqual([]);
  });

  test('roundTripPolicy reports strings that the renderer would reject or change', async () => {
    await fc.assert(
      fc.property(hostileString, (text) => {
        const policy = { rules: [{ level: 'None', users: [text] }] };
        const read = roundTripPolicy(policy);
        expect(renderPolicy(policy).ok).toBe(read.ok);
        fc.pre(read.ok);
        const users = read.policy.rules?.[0]?.users;
        expect(renderPolicy(read.policy)).toEqual(renderPolicy(policy));
        expect(text.includes('\u0085') || users?.[0] === text.toWellFormed()).toBe(true);
      }),
    );
  });

  test('the order of keys in a policy does not affect the rendered output', async () => {
    await fc.assert(
      fc.property(arbitraryPolicy(buildVocabulary(nastyString)), (policy) => {
        const reverseKeys = (value: unknown): unknown => {
          if (Array.isArray(value)) return value.map(reverseKeys);
          if (typeof value !== 'object' || value === null) return value;
          return Object.fromEntries(
            Object.entries(value)
              .reverse()
              .map(([key, field]) => [key, reverseKeys(field)]),
          );
        };
        expect(renderPolicy(reverseKeys(policy) as AuditPolicy)).toEqual(renderPolicy(policy));
      }),
      { numRuns: 50 },
    );
  });
});
