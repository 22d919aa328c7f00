import { fixText } from '../../../../src/analysis/lint/fix-text.ts';
import { findRule } from '../../../../src/analysis/lint/registry.ts';
import { readPolicyFile } from '../../../../src/policy/content.ts';

afterEach(() => jest.restoreAllMocks());

const FILLER = Array.from(
  { length: 100 },
  (_, index) => `- {level: Metadata, nonResourceURLs: [/a${index}]}\n`,
).join('');

function fixLeaks(length: number, filler: string) {
  const leaks = Array.from(
    { length },
    (_, index) => `- {level: Request, users: [u${index}], resources: [{resources: [secrets]}]}\n`,
  );
  return fixText(
    `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n${leaks.join('')}${filler}- {level: Metadata}\n`,
    (text) => readPolicyFile(text),
    {},
  );
}

function spyOnCheck(id: string) {
  const rule = findRule({ id });
  if (rule === undefined) throw new Error(`no lint rule ${id}`);
  return jest.spyOn(rule, 'check');
}

test('a long policy gets the same fixes as a short policy, with a full lint only before and after', () => {
  const short = fixLeaks(6, '');
  const check = spyOnCheck('AP039');
  const { fixes, text } = fixLeaks(6, FILLER);
  expect(fixes).toHaveLength(6);
  expect(text.replace(FILLER, '')).toBe(short.text);
  expect(check).toHaveBeenCalledTimes(2);
});

test('if a series adds an error, only the fix that causes the error is skipped', () => {
  spyOnCheck('AP014').mockImplementation(({ rules }) =>
    rules[1]?.level === 'Metadata' ? [{ at: [], message: 'new', hint: 'undo' }] : [],
  );
  const { fixes, skipped } = fixLeaks(3, FILLER);
  expect(fixes.map(({ line }) => line)).toEqual([4, 6]);
  expect(skipped[0]).toMatchObject({ line: 5, reason: 'adds an error' });
});
