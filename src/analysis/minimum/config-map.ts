import { at, isObject, getString } from '../../api/json.ts';
import { MINIMUM_CONFIG_MAP } from '../../api/names.ts';
import { type PolicyContent, readPolicyFile, markInvalid } from '../../policy/content.ts';
import { formatPath } from '../../policy/decode/path.ts';
import { documentProblem, type Problem } from '../../policy/problem.ts';
import { readObjects, type ParsedObject } from '../embedded/objects.ts';
import { type EmbeddedPolicy, locateText } from '../embedded/policies.ts';
import { type Minimum, MINIMUM_KEYS, readMinimum, readMinimumKey } from './minimum.ts';

export function isMinimumObject(value: unknown): boolean {
  return (
    getString(value, 'kind') === 'ConfigMap' && getString(value, 'metadata', 'name') === MINIMUM_CONFIG_MAP
  );
}

/** One key of the minimum policy ConfigMap. `minimum` is set only if the webhook would accept the key. */
type MinimumKey = EmbeddedPolicy & { minimum?: Minimum };

/** Reads each key of the ConfigMap as a minimum policy. Keys that the webhook would ignore are reported as invalid. */
export function readMinimumKeys(object: ParsedObject, lines: readonly string[]): MinimumKey[] {
  return ['data', 'binaryData'].flatMap((field) => {
    const data = at(object.value, field);
    return Object.keys(isObject(data) ? data : {}).map((key) => {
      const value = getString(data, key) ?? '';
      const isDerived = field === 'binaryData';
      const text = isDerived ? Buffer.from(value, 'base64').toString() : value;
      const start = object.findPosition([field, key], 'value');
      const content = readPolicyFile(text, locateText(text, isDerived ? [] : lines, start));
      const path = formatPath('', [field, key]);
      const result = readMinimumKey(key, text);
      return typeof result === 'string'
        ? { path, text, isDerived, content: rejectKey(key, result, content, start?.line) }
        : { path, text, isDerived, content, minimum: { ...result, isWarning: key === 'warn' } };
    });
  });
}

function rejectKey(key: string, why: string, content: PolicyContent, line = 1): PolicyContent {
  const isKnown = MINIMUM_KEYS.some((known) => known === key);
  // If the policy is invalid, its validation errors already explain the problem.
  if (isKnown && content.accepted === undefined) return content;
  const problem = documentProblem(line, {
    code: isKnown ? 'TooLarge' : 'UnknownField',
    message: `the webhook would ignore this minimum: ${why}`,
    advice: isKnown ? 'merge or remove requirements' : 'rename the key to warn or refuse',
  });
  return { ...markInvalid([problem], content), problems: [problem, ...content.problems] };
}

/** Reads minimum policies from a file, which is either a single policy or a ConfigMap manifest with one policy per key. */
export function readMinimumFile(text: string): { minimums: Minimum[]; problems: readonly Problem[] } {
  const keys = readObjects(text)
    .filter(({ value }) => isMinimumObject(value))
    .flatMap((object) => readMinimumKeys(object, text.split('\n')));
  if (keys.length === 0) {
    const { minimum, problems } = readMinimum(text);
    return { minimums: minimum ? [minimum] : [], problems };
  }
  const invalid = keys.find(({ content }) => content.accepted === undefined);
  if (invalid !== undefined) return { minimums: [], problems: invalid.content.problems };
  return { minimums: keys.flatMap(({ minimum }) => minimum ?? []), problems: [] };
}
