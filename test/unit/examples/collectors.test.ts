import { globSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { renderCollectorConfig } from '../../../src/logs/collectors/collector-text.ts';
import { readDaemonSetConfig } from '../../collectors/examples.ts';
import { dig } from '../../support/json.ts';

const FILES = globSync('examples/collectors/*.yaml');
const POLICY = { rules: [{ level: 'Metadata' }] };
const FILTER = Object.keys(dig(parse(renderCollectorConfig(POLICY, 'otel')), 'processors') as object);
const read = (name: string): unknown => parse(readFileSync(`examples/collectors/${name}.yaml`, 'utf8'));

test.each(FILES)('%s is valid YAML, and the guide links to it', (path) => {
  expect(parse(readFileSync(path, 'utf8'))).toBeInstanceOf(Object);
  expect(readFileSync('docs/shipping.md', 'utf8')).toContain(`(../${path})`);
});

test.each([
  ['otel-file', 'file_log', ['transform/origin', ...FILTER, 'transform/shorten']],
  ['otel-daemonset-values', 'file_log', undefined],
  ['otel-eks', 'awscloudwatch', ['transform/origin', ...FILTER]],
  ['otel-aks', 'azure_event_hub', ['transform/origin', 'transform/aks', ...FILTER]],
])(
  '%s persists its read position and its queue, and does not copy log fields before or after filtering',
  (name, receiver, processors) => {
    const configuration = dig(read(name), 'alternateConfig') ?? read(name);
    expect(dig(configuration, 'receivers', receiver)).toMatchObject({ storage: 'file_storage' });
    expect(dig(configuration, 'receivers', receiver)).not.toHaveProperty('operators');
    expect(dig(configuration, 'service', 'pipelines', 'logs', 'processors')).toEqual(processors);
    expect(dig(configuration, 'exporters', 'otlp_http')).toMatchObject({
      sending_queue: { storage: 'file_storage', sizer: 'bytes', block_on_overflow: true },
      retry_on_failure: { max_elapsed_time: 0 },
    });
  },
);

test("Loki's values set no list that holds the user's filter or token", () => {
  expect(read('otel-loki-values')).not.toHaveProperty('alternateConfig.service.pipelines.logs');
  expect(read('otel-loki-values')).not.toHaveProperty('extraEnvs');
});

// The long test `stores` runs only the DaemonSet's copy.
test('otel-file shortens and batches events as the DaemonSet does', () => {
  const file: unknown = JSON.parse(
    JSON.stringify(read('otel-file')).replaceAll(/\$\{env:MAX_EVENT_BYTES:-(\d+)\}/g, '$1'),
  );
  for (const path of [
    ['receivers', 'file_log', 'max_log_size_behavior'],
    ['receivers', 'file_log', 'ordering_criteria'],
    ['receivers', 'file_log', 'on_truncate'],
    ['processors', 'transform/shorten'],
    ['exporters', 'otlp_http', 'sending_queue'],
  ])
    expect(dig(file, ...path) ?? 'missing').toEqual(dig(readDaemonSetConfig(), ...path));
});

test('the EKS receiver sets a start time, and the AKS receiver populates the log body', () => {
  expect(read('otel-eks')).toHaveProperty('receivers.awscloudwatch.logs.start_from');
  expect(read('otel-aks')).toHaveProperty('receivers.azure_event_hub.apply_semantic_conventions', true);
});

test('the kof example copies audit fields only after filtering', () => {
  const [values] = Object.values(
    dig(read('kof-cluster-deployment'), 'spec', 'config', 'clusterAnnotations') as object,
  ) as string[];
  const config = dig(parse(values!), 'opentelemetry-kube-stack', 'collectors', 'daemon', 'config');
  expect((dig(config, 'service', 'pipelines', 'logs', 'processors') as string[]).join()).toContain(
    [...FILTER, 'transform/audit', 'transform/injected-audit'].join(),
  );
});

test('the Fluent Bit filter sets the options that its script requires', () => {
  const options = renderCollectorConfig(POLICY, 'fluent-bit').match(/^-- {3}.*$/gm)!;
  expect(dig(read('fluent-bit'), 'pipeline', 'filters', 0)).toEqual(
    dig(parse(options.map((line) => line.slice(2)).join('\n')), 0),
  );
});

// kube-apiserver writes a whole list into one event. Seven large ConfigMaps gave a line of 6.5 MB.
test.each([
  ['fluent-bit', 'pipeline.inputs.0.buffer_max_size', '128M'],
  ['otel-file', 'receivers.file_log.max_log_size', '128MiB'],
  ['otel-daemonset-values', 'alternateConfig.receivers.file_log.max_log_size', '128MiB'],
  ['vector', 'sources.audit.max_line_bytes', 128 * 2 ** 20],
])('%s reads lines of up to 128 MiB', (name, path, limit) => {
  expect(read(name)).toHaveProperty(path, limit);
});

test('the kof example reads lines of up to 128 MiB', () => {
  const [values] = Object.values(
    dig(read('kof-cluster-deployment'), 'spec', 'config', 'clusterAnnotations') as object,
  ) as string[];
  const receivers = dig(
    parse(values!),
    'opentelemetry-kube-stack',
    'collectors',
    'daemon',
    'config',
    'receivers',
  );
  expect(receivers).toMatchObject({ 'filelog/k8s_audit': { max_log_size: '128MiB' } });
});

test('Fluent Bit skips overlong lines, and looks for new files every 5 seconds', () => {
  expect(dig(read('fluent-bit'), 'pipeline', 'inputs', 0)).toMatchObject({
    skip_long_lines: true,
    refresh_interval: 5,
  });
});

test('the Fluent Bit script and example do not set type_array_key, because it empties objects named "source" or "group"', () => {
  expect(renderCollectorConfig(POLICY, 'fluent-bit')).not.toContain('type_array_key');
  expect(dig(read('fluent-bit'), 'pipeline', 'filters', 0)).not.toHaveProperty('type_array_key');
});
