import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { generateAuditLog } from '../../bench/simulate/cluster/audit-log.ts';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { GENERATE, POLICY_FILE } from './policy.ts';
import { runPlugin } from './program.ts';
import type { Terminal } from './terminal.ts';

/** The files in this folder outlive the demo. Git ignores them. */
const FOLDER = 'reports';
const LOG = `${FOLDER}/busy-cluster.log`;
const POLICY = `${FOLDER}/${POLICY_FILE}`;
const TUNED_POLICY = `${FOLDER}/tuned.yaml`;
const REPORT = `${FOLDER}/simulation.html`;
const PAGE = `${FOLDER}/page.html`;

/** Plays the scene about `simulate`, which needs no cluster. It ends with links to the report and the page. */
export async function findNoise(terminal: Terminal, signal: AbortSignal): Promise<void> {
  const run = (command: string) => runPlugin(command, REPO_ROOT, signal);
  await terminal.scene('Find the noise that a policy still logs');
  terminal.say(
    'The demo has no workloads, so it generates the log of a busy cluster. Which requests can be dropped?',
  );
  await mkdir(join(REPO_ROOT, FOLDER), { recursive: true });
  await writeFile(join(REPO_ROOT, LOG), `${[...generateAuditLog(10)].join('\n')}\n`);
  const policy = await run(GENERATE);
  await writeFile(join(REPO_ROOT, POLICY), policy);
  const command = `simulate --suggest -f ${POLICY} ${LOG}`;
  terminal.command(`kubectl audit-policy ${command} | grep save | head -2`);
  const [rules] = await Promise.all([
    run(command),
    run(`simulate -f ${POLICY} ${LOG} --report ${REPORT}`),
    promisify(execFile)(process.execPath, ['tools/build-page.mjs', FOLDER], { cwd: REPO_ROOT, signal }),
  ]);
  terminal.output(
    rules
      .split('\n')
      .filter((line) => line.includes('save'))
      .slice(0, 2),
  );
  // The suggested rules belong before the last rule, which matches every request.
  const lastRule = policy.lastIndexOf('      - level:');
  await writeFile(join(REPO_ROOT, TUNED_POLICY), policy.slice(0, lastRule) + rules + policy.slice(lastRule));
  await run(`lint ${TUNED_POLICY} --minimum examples/minimum.yaml --fail-on warning`);
  terminal.claim(
    `The full output has rules to paste. With them, the policy still passes lint: ${TUNED_POLICY}`,
    rules.includes('- level: None'),
  );
  for (const [what, file] of [
    ['Open a report on this log:', REPORT],
    ['Open a page that checks your own files:', PAGE],
  ] as const) {
    const path = join(REPO_ROOT, file);
    terminal.claim(`${what} ${pathToFileURL(path).href}`, existsSync(path));
  }
}
