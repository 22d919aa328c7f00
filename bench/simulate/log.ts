import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { generateAuditLog } from './cluster/audit-log.ts';

/**
 * Prints the audit log of a made-up cluster: twelve nodes, ten operators, a pipeline that polls, four people.
 *
 *   node bench/simulate/log.ts > audit.log                          two hours of a morning, 114 MB
 *   node bench/simulate/log.ts --minutes 1440 > audit.log           a whole day, 1.1 GB
 *   node bench/simulate/log.ts --minutes 5 --bodies > bodies.log    with bodies, 20 MB
 *
 * Nothing is thinned out, so rates and figures a day are those of a real cluster. The bytes are the same each time.
 */
const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '120' }, bodies: { type: 'boolean', default: false } },
});
const minutes = Number(values.minutes);
if (!(minutes > 0)) throw new Error('--minutes: a number above 0 is expected.');
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  // A consumer such as `head` has closed the pipe.
  process.exit();
});
for (const line of generateAuditLog(minutes, values.bodies))
  if (!process.stdout.write(`${line}\n`)) await once(process.stdout, 'drain');
