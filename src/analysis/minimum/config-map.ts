import { stringAt } from '../../api/json.ts';
import { MINIMUM_CONFIG_MAP } from '../../api/names.ts';
import { refusedFor } from '../../policy/content.ts';
import { documentProblem, type Problem } from '../../policy/problem.ts';
import { readObjects } from '../embedded/objects.ts';
import { type EmbeddedPolicy, embeddedPolicies } from '../embedded/policies.ts';
import { type Minimum, MINIMUM_KEYS, readMinimum, readMinimumKey } from './minimum.ts';

export function isMinimumObject(value: unknown): boolean {
  return (
    stringAt(value, 'kind') === 'ConfigMap' && stringAt(value, 'metadata', 'name') === MINIMUM_CONFIG_MAP
  );
}

/** Refuses a valid policy in the manifest of the minimum's ConfigMap if the webhook would ignore it. */
export function asMinimumKey(embedded: EmbeddedPolicy): EmbeddedPolicy {
  const { path, text = '', content } = embedded;
  const key = MINIMUM_KEYS.find((known) => path === `data.${known}`);
  const result = content.accepted && readMinimumKey(key ?? '', text);
  if (typeof result !== 'string') return embedded;
  const problem = documentProblem(content.locate?.([], 'value')?.line ?? 1, {
    code: key === undefined ? 'UnknownField' : 'TooLarge',
    message: `the webhook would ignore this minimum: ${result}`,
    advice: key === undefined ? 'rename the key to warn or refuse' : 'merge or remove demands',
  });
  const problems = [problem, ...content.problems];
  return { ...embedded, content: { ...refusedFor([problem], content), problems } };
}

/** Reads a policy file as a minimum, or the manifest of the ConfigMap as one for each key. */
export function readMinimumFile(text: string): { minimums: Minimum[]; problems: readonly Problem[] } {
  const keys = readObjects(text)
    .filter(({ value }) => isMinimumObject(value))
    .flatMap((object) => embeddedPolicies(object, text.split('\n')).map(asMinimumKey));
  if (keys.length === 0) {
    const { minimum, problems } = readMinimum(text);
    return { minimums: minimum ? [minimum] : [], problems };
  }
  const refused = keys.find(({ content }) => content.accepted === undefined);
  if (refused !== undefined) return { minimums: [], problems: refused.content.problems };
  const minimums = keys.flatMap(({ path, text: own = '' }) => {
    const { minimum } = readMinimum(own);
    return minimum ? [{ ...minimum, isWarning: path === 'data.warn' }] : [];
  });
  return { minimums, problems: [] };
}
