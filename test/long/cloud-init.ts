import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { formatCodePoint } from '../../src/policy/characters.ts';
import { readPolicySpec } from '../../src/policy/content.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';
import { EMBEDDINGS, extractFiles, PYTHON } from './cloud-init/user-data.ts';

/** Checks that each policy is either rejected or comes out of the real cloud-init byte for byte: `node test/long/cloud-init.ts [--seed N]`. */

const { seed } = parseArgs({ options: { seed: { type: 'string', default: '1' } } }).values;
if (spawnSync(PYTHON, ['-c', 'import cloudinit']).status !== 0) {
  console.log('Skipped: install the package cloud-init, preferably in a container.');
  process.exit(SKIPPED_EXIT_STATUS);
}

const render = (users: string[]) =>
  readPolicySpec({ policy: { rules: [{ level: 'Metadata', users }] } }).accepted?.yaml;

const rejected: string[] = [];

/** Returns policies for a range of code points. Each has its own name, because one character can change how a whole name is quoted. */
function sweep(first: number, length: number): string[] {
  const yaml = render(Array.from({ length }, (_, i) => `a${String.fromCodePoint(first + i)}b`));
  if (yaml !== undefined) return [yaml];
  if (length > 1) return [...sweep(first, length / 2), ...sweep(first + length / 2, length / 2)];
  rejected.push(String.fromCodePoint(first));
  return [];
}

const swept = Array.from({ length: 0x110000 / 1024 }, (_, i) => sweep(i * 1024, 1024)).flat();
const characters = rejected.filter((text) => !/\p{Surrogate}/u.test(text));
console.log(
  `All code points: rejected ${rejected.length - characters.length} surrogates and ${characters.map(formatCodePoint).join(', ')}`,
);
assert.doesNotMatch(characters.join(''), /[\p{L}\p{M}\p{N}\p{P}\p{S}]/u, 'a visible character is rejected');

const unit = fc.constantFrom(
  ...Array.from('\n\n\n  \r\t\0{}%#$\\\'":|-é田😀\u00a0\u2028\u2029\ufeff'),
  ...['---', '...', '## template: jinja', 'runcmd:', 'a'.repeat(79)],
);
const names = fc.array(fc.string({ unit, minLength: 1, maxLength: 5 }), { minLength: 1, maxLength: 2 });
const samples = await fc.sample(names, { seed: Number(seed), numRuns: 5000 });
const generated = samples.flatMap((users) => render(users) ?? []);
console.log(`Generated policies: accepted ${generated.length} of ${samples.length}`);

const policies = [...swept, ...generated];
for (const [name, embed] of Object.entries(EMBEDDINGS)) {
  const files = extractFiles(embed(policies));
  const changed = policies.filter((policy, i) => files[i] !== policy);
  console.log(`${name}: cloud-init changed ${changed.length} of ${policies.length} policies`);
  assert.deepEqual(changed.slice(-3), []);
}
