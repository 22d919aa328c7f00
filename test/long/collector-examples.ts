import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { parse } from 'yaml';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { buildOtel } from '../collectors/ask.ts';
import { readExample, readKofReceiver, renderInjectedLogPath } from '../collectors/examples.ts';
import { EVERY_CONDITION } from '../collectors/policy.ts';
import { assertShipsLogs, type ReadReceiver } from '../collectors/shipping.ts';
import { dig } from '../support/json.ts';
import { AUDIT_LOG } from './node/audit-log.ts';

/**
 * Has a real OpenTelemetry Collector validate the examples together with a filter: `node test/long/collector-examples.ts`. The test
 * collector has no AWS or Azure receivers, so `file_log` stands in for them. Then the file receivers must ship both log folders.
 */
interface Configuration {
  extensions: { file_storage: { directory: string } };
  receivers: Record<string, unknown>;
  service: { pipelines: { logs: { receivers: string[] } } };
}

const program = await buildOtel();
const filter = renderCollectorConfig(EVERY_CONDITION, 'otel');
for (const path of globSync('examples/collectors/otel-*.yaml').sort()) {
  const file = parse(readFileSync(path, 'utf8')) as Configuration & { alternateConfig?: Configuration };
  const configuration = file.alternateConfig ?? file;
  configuration.extensions.file_storage.directory = tmpdir();
  const isReplaced = !('file_log' in configuration.receivers);
  if (isReplaced) {
    configuration.receivers = { file_log: { include: ['audit.log'] } };
    configuration.service.pipelines.logs.receivers = ['file_log'];
  }
  const configs = [JSON.stringify(configuration), filter].map((text) => `--config=yaml:${text}`);
  const env = { ...process.env, MY_POD_IP: '127.0.0.1' };
  const { status } = spawnSync(program, ['validate', ...configs], { stdio: 'inherit', env });
  console.log(`${path}: ${status === 0 ? 'valid' : 'INVALID'}${isReplaced ? ', without its receiver' : ''}`);
  if (status !== 0) process.exitCode = 1;
}

const injectedLog = await renderInjectedLogPath();

async function checkShipping(
  name: string,
  readReceiver: ReadReceiver,
  logs = [injectedLog, AUDIT_LOG],
): Promise<void> {
  await assertShipsLogs(program, readReceiver, logs);
  await assertShipsLogs(program, readReceiver, logs.toReversed());
  console.log(`${name}: ships ${logs.join(' and ')}`);
}

for (const [name, ...keys] of [['otel-file'], ['otel-daemonset-values', 'alternateConfig']] as const)
  await checkShipping(name, (root) => dig(readExample(name, root), ...keys, 'receivers', 'file_log'));
await checkShipping("kof's receiver", readKofReceiver, [`/hostfs${injectedLog}`, AUDIT_LOG]);
