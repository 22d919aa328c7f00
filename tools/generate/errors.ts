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
    '## Answers of the API server',
    `The log has the code of a failed request (${code('err.code')}). If a user can fix the problem, it becomes the reason of the [condition](conditions.md).`,
    table(
      ['Code', 'HTTP', 'What the operator does'],
      [
        [
          code('Conflict'),
          '409',
          'It reads the object and tries again, with back-off. If another manager owns the field, the reason is `FieldConflict`, and the operator tries again every 5 minutes and on each change.',
        ],
        [
          code('AlreadyExists'),
          '409',
          'A ConfigMap without our label has the name. The operator reads it, and decides again whose it is.',
        ],
        [
          code('Forbidden'),
          '403',
          'The reason is `Forbidden`, with the message of the API server about a permission, a quota, or a namespace that is being deleted. The operator tries again every 5 minutes.',
        ],
        [
          code('Invalid') + ', ' + code('BadRequest') + ', ' + code('TooLarge'),
          '422, 400, 413; 500 if the object is too large for etcd',
          'The reason is `WriteRefused`, with the message of the API server. The operator tries again every 5 minutes.',
        ],
        [
          code('NotFound'),
          '404',
          'It waits until the missing object appears, and tries again after a minute at the latest.',
        ],
        [code('TooManyRequests'), '429', 'It waits as long as the API server demands.'],
        [
          code('ServerError') + ', ' + code('Timeout') + ', ' + code('Network'),
          '5xx or none',
          'It tries again with back-off and jitter, separately for each cluster.',
        ],
        [code('Gone'), '410', 'A watch is too old. The operator lists the objects again.'],
        [
          code('Unauthorized'),
          '401',
          'It reads the credentials again, once. After that, it acts as for `Forbidden`.',
        ],
      ],
    ),
    'The [command reference](cli.md) has the exit codes.',
  );
}
