import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { Command } from 'commander';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { buildOtel } from '../collectors/ask.ts';
import { COLLECTOR_ENV, readDaemonSetConfig, readExample, readKofReceiver } from '../collectors/examples.ts';
import { renderInjectedLogPath } from '../collectors/injected-log-path.ts';
import { assertKofExtractsFields } from '../collectors/kof-fields.ts';
import { assertSurvivesOutage } from '../collectors/outage.ts';
import { EVERY_CONDITION } from '../collectors/policy.ts';
import { listOtelExamples, prepareFluentBit } from '../collectors/running.ts';
import { assertShipsLogs, type ReadReceiver } from '../collectors/shipping.ts';
import { dig } from '../support/json.ts';
import { AUDIT_LOG } from './node/audit-log.ts';

/**
 * Runs examples/collectors with a real OpenTelemetry Collector, and with Fluent Bit if it is on the PATH:
 * `node test/long/collector-examples.ts [--outage SECONDS]`. The test collector has no AWS or Azure receivers, so those examples are only
 * validated, with `file_log` in their place.
 */
interface Configuration {
  extensions: { file_storage: { directory: string } };
  receivers: Record<string, unknown>;
  service: { pipelines: { logs: { receivers: string[] } } };
}

// A default queue is full after 200 seconds, and its retries end after 300.
const { outage } = new Command()
  .option('--outage <seconds>', 'how long the store is down', Number, 330)
  .parse()
  .opts<{ outage: number }>();
const program = await buildOtel();
for (const name of ['otel-aks', 'otel-eks']) {
  const configuration = readExample(name) as Configuration;
  configuration.extensions.file_storage.directory = tmpdir();
  configuration.receivers = { file_log: { include: ['audit.log'] } };
  configuration.service.pipelines.logs.receivers = ['file_log'];
  const configs = [JSON.stringify(configuration), renderCollectorConfig(EVERY_CONDITION, 'otel')].map(
    (text) => `--config=yaml:${text}`,
  );
  const isValid = (env: NodeJS.ProcessEnv) =>
    spawnSync(program, ['validate', ...configs], { env }).status === 0;
  const isRight = isValid(COLLECTOR_ENV) && !isValid({});
  console.log(`${name}: ${isRight ? 'valid, but only with the name of its cluster' : 'WRONG'}`);
  if (!isRight) process.exitCode = 1;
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

await checkShipping('otel-file', (root) => dig(readExample('otel-file', root), 'receivers', 'file_log'));
await checkShipping('otel-daemonset-values', (root) =>
  dig(readDaemonSetConfig(root), 'receivers', 'file_log'),
);
await checkShipping("kof's receiver", readKofReceiver, [`/hostfs${injectedLog}`, AUDIT_LOG]);
await assertKofExtractsFields(program, injectedLog);

const hasFluentBit = spawnSync('fluent-bit', ['--version']).status === 0;
if (!hasFluentBit) console.log('fluent-bit: not run, because it is not on the PATH');
await assertSurvivesOutage(
  { ...listOtelExamples(program), ...(hasFluentBit && { 'fluent-bit': prepareFluentBit }) },
  AUDIT_LOG,
  outage,
);
