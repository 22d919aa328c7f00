import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureBundle, PROGRAM } from '../../tools/demo/bundle.ts';
import { Reader } from '../support/reader.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';
import { startNode, type Node } from './stores/node.ts';
import { PROGRAMS, Store } from './stores/programs.ts';
import { Scenario } from './stores/scenario.ts';

/** Ships the logs of real API servers to the real Loki and VictoriaLogs, as docs/shipping.md says: `node test/long/stores.ts`. */
const missing = ['loki', 'logcli', 'victoria-logs', 'vmalert']
  .map((name) => join(PROGRAMS, name))
  .filter((path) => !existsSync(path));
if (missing.length > 0) {
  console.log(`Skipped: cannot find ${missing.join(', ')}. See test/long/stores/README.md.`);
  process.exit(SKIPPED_EXIT_STATUS);
}

await ensureBundle();
const dir = mkdtempSync(join(tmpdir(), 'audit-policy-stores-'));
const policy = join(dir, 'policy.yaml');
writeFileSync(policy, execFileSync(process.execPath, [PROGRAM, 'generate', 'baseline']));
const nodes: Node[] = [];
for (const node of ['node-1', 'node-2', 'node-3'])
  nodes.push(await startNode({ cluster: 'fleet/edge-1', node, root: join(dir, node) }, policy));
const stores = [await Store.prepare('VictoriaLogs', dir), await Store.prepare('Loki', dir)];
const reader = await Reader.start(nodes[0]!.server.kubeconfig);
const scenario = new Scenario(reader, stores, nodes);
try {
  for (const step of [
    'surviveOutage',
    'findTestRequest',
    'shipBacklog',
    'shortenEveryField',
    'correctAddress',
    'passRefusedEvent',
    'runQueries',
    'followAlikeFiles',
  ] as const) {
    await scenario[step]();
    console.log(`${step}: passed after ${Math.round(process.uptime())} s`);
  }
} catch (error) {
  console.log(`The programs' logs are in ${dir}.`);
  throw error;
} finally {
  await scenario.stop();
  for (const { api } of nodes) api.close();
  await Promise.all([reader, ...stores, ...nodes.map(({ server }) => server)].map((each) => each.stop()));
}
rmSync(dir, { recursive: true });
