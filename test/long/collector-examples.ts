import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { Command, Option } from 'commander';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { buildOtel } from '../collectors/ask.ts';
import { COLLECTOR_ENV, readExample, readKofReceiver } from '../collectors/examples.ts';
import { assertGatewayLosesNothing } from '../collectors/gateway.ts';
import { renderInjectedLogPath } from '../collectors/injected-log-path.ts';
import { assertKofExtractsFields } from '../collectors/kof-fields.ts';
import { assertSurvivesOutage } from '../collectors/outage.ts';
import {
  readAksPipeline,
  readEksPipeline,
  readFilePipeline,
  readKofPipeline,
} from '../collectors/pipelines.ts';
import { EVERY_CONDITION } from '../collectors/policy.ts';
import {
  assertFitsLoki,
  assertShipsPaddedEvents,
  assertSurvivesRejections,
  type Subject,
} from '../collectors/rejections.ts';
import type { ReadConfig } from '../collectors/running.ts';
import { assertShipsLogs, type ReadReceiver } from '../collectors/shipping.ts';
import { dig } from '../support/json.ts';
import { AUDIT_LOG } from './node/audit-log.ts';

/**
 * Runs examples/collectors with a real OpenTelemetry Collector: `node test/long/collector-examples.ts [--only PART] [--outage SECONDS]`.
 * The examples for EKS and AKS run behind a file receiver, and the example for kof without kof's chart.
 */
const STANDALONE = {
  'otel-file': readFilePipeline,
  'otel-eks': readEksPipeline,
  'otel-aks': readAksPipeline,
};
const ALL = { ...STANDALONE, kof: readKofPipeline };

function checkValidity(): void {
  for (const [name, readConfig] of Object.entries(STANDALONE)) {
    const configs = [
      JSON.stringify(readConfig('')),
      renderCollectorConfig(EVERY_CONDITION, 'otel'),
      JSON.stringify({ extensions: { file_storage: { directory: tmpdir() } } }),
    ].map((text) => `--config=yaml:${text}`);
    const validate = (env: NodeJS.ProcessEnv) =>
      spawnSync(program, ['validate', ...configs], { env, encoding: 'utf8' });
    const { status, stderr } = validate(COLLECTOR_ENV);
    assert.equal(status, 0, `${name}: ${stderr}`);
    assert.notEqual(validate({ ...COLLECTOR_ENV, CLUSTER: undefined }).status, 0);
    console.log(`${name}: valid, but only with the name of its cluster`);
  }
}

async function checkShipping(name: string, readReceiver: ReadReceiver, logs: string[]): Promise<void> {
  await assertShipsLogs(program, readReceiver, logs);
  await assertShipsLogs(program, readReceiver, logs.toReversed());
  console.log(`${name}: ships ${logs.join(' and ')}`);
}

async function checkFolders(): Promise<void> {
  const injectedLog = await renderInjectedLogPath();
  const readReceiver = (root: string) => dig(readExample('otel-file', root), 'receivers', 'file_log');
  await checkShipping('otel-file', readReceiver, [injectedLog, AUDIT_LOG]);
  await checkShipping("kof's receiver", readKofReceiver, [`/hostfs${injectedLog}`, AUDIT_LOG]);
  await assertKofExtractsFields(program, injectedLog);
}

async function checkEach(
  examples: Record<string, ReadConfig>,
  check: (subject: Subject) => Promise<void>,
  result: string,
): Promise<void> {
  await Promise.all(
    Object.entries(examples).map(async ([name, readConfig]) => {
      await check({ program, readConfig, log: AUDIT_LOG }).catch((cause: unknown) => {
        throw new Error(`${name}: expected that it ${result}`, { cause });
      });
      console.log(`${name}: ${result}`);
    }),
  );
}

const PARTS: Record<string, () => Promise<void> | void> = {
  validity: checkValidity,
  folders: checkFolders,
  padded: () => checkEach(ALL, assertShipsPaddedEvents, 'ships padded requests'),
  loki: () => checkEach(STANDALONE, assertFitsLoki, "meets Loki's limits, also for queued events"),
  rejections: () => checkEach(ALL, assertSurvivesRejections, 'loses no event to rejections and restarts'),
  async gateway() {
    await assertGatewayLosesNothing(program, AUDIT_LOG);
    console.log('otel-gateway: filters the events of ship, and loses none to rejections and a restart');
  },
  outage: () =>
    assertSurvivesOutage(program, { 'otel-file': readFilePipeline, kof: readKofPipeline }, AUDIT_LOG, outage),
};

// A default queue is full after 200 seconds, and its retries end after 300.
const { only, outage } = new Command()
  .addOption(new Option('--only <part>', 'run only this part').choices(Object.keys(PARTS)))
  .option('--outage <seconds>', 'how long the store is down', Number, 330)
  .parse()
  .opts<{ only?: string; outage: number }>();
const program = await buildOtel();
for (const [name, check] of Object.entries(PARTS)) if (name === (only ?? name)) await check();
