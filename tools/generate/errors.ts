import { PROBLEMS } from '../../src/policy/problem.ts';
import { code, page, table } from './markdown.ts';

/** Generates docs/reference/errors.md. */
export function renderErrorsPage(): string {
  return page(
    'Errors',
    'src/policy/problem.ts',
    '## Problems of a policy',
    `${code('validate')} prints these problems, ${code('-o json')} has them as ${code('code')}, and the status of a ClusterAuditPolicy repeats the message. Each problem names its field, and for a file also line and column.`,
    table(
      ['Code', 'Meaning'],
      Object.entries(PROBLEMS).map(([name, meaning]) => [code(name), meaning]),
    ),
    'The [command reference](cli.md) has the exit codes.',
  );
}
