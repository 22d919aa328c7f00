import { asArray, asRecord, dig } from '../support/json.ts';
import { readExample, readKofConfig, readKofReceiver } from './examples.ts';
import type { ReadConfig } from './running.ts';

const readSection = (config: unknown, ...path: string[]) => asRecord(dig(config, ...path), path.join('.'));

export const readFilePipeline: ReadConfig = (root) => readExample('otel-file', root);

/** The test collector has no AWS or Azure receivers, so a file receiver with `settings` imitates the example's receiver. */
function readCloudPipeline(name: string, root: string, settings: object): unknown {
  const config = readExample(name, root);
  asRecord(config, name).receivers = {
    'otlp/retry': dig(config, 'receivers', 'otlp/retry'),
    file_log: { ...readSection(readFilePipeline(root), 'receivers', 'file_log'), ...settings },
  };
  readSection(config, 'service', 'pipelines', 'logs').receivers = ['file_log'];
  return config;
}

export const readEksPipeline: ReadConfig = (root) =>
  readCloudPipeline('otel-eks', root, { resource: { 'cloudwatch.log.stream': 'node-1' } });

export const readAksPipeline: ReadConfig = (root) =>
  readCloudPipeline('otel-aks', root, {
    operators: [
      { type: 'move', from: 'body', to: 'body.properties.log' },
      { type: 'add', field: 'body.properties.pod', value: 'node-1' },
    ],
  });

/**
 * Adds to the kof example what kof's chart provides for audit logs: a storage, the attribute `log_type`, the names of the cluster and the
 * node, the fields `audit.*`, and the route to the pipeline `logs/audit`.
 */
export const readKofPipeline: ReadConfig = (root) => {
  const config = asRecord(readKofConfig(root), 'config');
  const storage = 'file_storage/exporters';
  config.extensions = { [storage]: {} };
  readSection(config, 'service').extensions = [storage];
  readSection(config, 'connectors').forward = {};
  config.receivers = {
    'otlp/audit-retry': dig(config, 'receivers', 'otlp/audit-retry'),
    file_log: { ...readSection(readKofReceiver(root)), storage, attributes: { log_type: 'k8s_audit' } },
  };
  const processors = Object.assign(readSection(config, 'processors'), {
    'transform/origin': dig(readFilePipeline(root), 'processors', 'transform/origin'),
    'transform/audit': {
      log_statements: [
        {
          statements: dig(
            config,
            'processors',
            'transform/injected-audit',
            'log_statements',
            0,
            'statements',
          ),
        },
      ],
    },
  });
  const logs = readSection(config, 'service', 'pipelines', 'logs');
  const available = asArray(logs.processors, 'processors')
    .map(String)
    .filter((name) => name in processors || name.endsWith('/audit-policy'));
  Object.assign(logs, {
    receivers: ['file_log'],
    processors: ['transform/origin', ...available],
    exporters: ['forward'],
  });
  readSection(config, 'service', 'pipelines', 'logs/audit').receivers = ['forward'];
  return config;
};
