import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Program, unpackReleasedProgram } from '../../support/operator-process.ts';
import { addIgnoreComments, COMBINED_FINDINGS } from '../../unit/analysis/lint/combined-findings.ts';

test('lint-ignore comments suppress the same findings in release 0.2.0 as in the current version', async () => {
  const program = unpackReleasedProgram('0.2.0');
  try {
    for (const [id, rules] of COMBINED_FINDINGS) {
      const files = addIgnoreComments(id, rules).map((text, index) => {
        const file = join(program.home, `${index}.yaml`);
        writeFileSync(file, text);
        return file;
      });
      const lint = new Program(program, ['lint', ...files]);
      await lint.ended;
      expect(lint.err).toBe('');
      expect(lint.out).toMatch(/\[AP\d+\]/);
      expect(lint.out).not.toMatch(new RegExp(`\\[(${id}|AP048)\\]`));
    }
  } finally {
    program.remove();
  }
});
