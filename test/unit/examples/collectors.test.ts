import { globSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { renderCollectorConfig } from '../../../src/logs/collectors/collector-text.ts';
import { readKofConfig } from '../../collectors/examples.ts';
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
  ['otel-eks', 'awscloudwatch', ['transform/origin', ...FILTER, 'transform/shorten']],
  ['otel-aks', 'azure_event_hub', ['transform/origin', 'transform/aks', ...FILTER, 'transform/shorten']],
])(
  '%s persists its read position and its queue, and does not copy log fields before or after filtering',
  (name, receiver, processors) => {
    const configuration = read(name);
    expect(dig(configuration, 'receivers', receiver)).toMatchObject({ storage: 'file_storage' });
    expect(dig(configuration, 'receivers', receiver)).not.toHaveProperty('operators');
    expect(dig(configuration, 'service', 'pipelines', 'logs', 'processors')).toEqual(processors);
    expect(dig(configuration, 'exporters', 'otlp_http')).toMatchObject({
      sending_queue: { storage: 'file_storage', sizer: 'bytes', block_on_overflow: true },
      retry_on_failure: { max_elapsed_time: 0 },
    });
  },
);

test.each(['otel-eks', 'otel-aks'])('%s queues and retries events as otel-file does', (name) => {
  for (const path of [
    ['receivers', 'otlp/retry'],
    ['processors', 'transform/arrival'],
    ['connectors'],
    ['exporters'],
    ['service', 'pipelines', 'logs/retry'],
    ['service', 'pipelines', 'logs/store'],
  ])
    expect(dig(read(name), ...path) ?? 'missing').toEqual(dig(read('otel-file'), ...path));
});

test.each([
  ['otel-file', dig(read('otel-file'), 'receivers', 'otlp/retry')],
  ['kof', dig(readKofConfig(), 'receivers', 'otlp/audit-retry')],
])('%s receives its own queue only on loopback', (_, receiver) => {
  expect(receiver).toEqual({ protocols: { http: { endpoint: '127.0.0.1:24318' } } });
});

test('the gateway has no queue and no batch processor, so it reports success only after the store', () => {
  const gateway = read('otel-gateway');
  expect(dig(gateway, 'service', 'pipelines')).toEqual({
    logs: { receivers: ['otlp'], processors: [...FILTER, 'transform/shorten'], exporters: ['failover'] },
    'logs/store': { receivers: ['failover'], exporters: ['otlp_http/store'] },
  });
  expect(gateway).toHaveProperty('connectors.failover.sending_queue', { enabled: false });
  expect(dig(gateway, 'exporters', 'otlp_http/store')).toMatchObject({
    sending_queue: { enabled: false },
    retry_on_failure: { enabled: false },
  });
});

test('the examples for Fluent Bit and Vector have no output, because their outputs drop rejected events', () => {
  expect(read('fluent-bit')).not.toHaveProperty('pipeline.outputs');
  expect(read('vector')).not.toHaveProperty('sinks');
});

test('the EKS receiver sets a start time, and the AKS receiver populates the log body', () => {
  expect(read('otel-eks')).toHaveProperty('receivers.awscloudwatch.logs.start_from');
  expect(read('otel-aks')).toHaveProperty('receivers.azure_event_hub.apply_semantic_conventions', true);
});

test('the kof example copies audit fields only after filtering and shortening', () => {
  expect((dig(readKofConfig(), 'service', 'pipelines', 'logs', 'processors') as string[]).join()).toContain(
    [...FILTER, 'transform/shorten', 'transform/audit', 'transform/injected-audit'].join(),
  );
});

test("the kof example shortens none of kof's other logs", () => {
  const groups = dig(readKofConfig(), 'processors', 'transform/shorten', 'log_statements') as unknown[];
  for (const group of groups)
    expect(dig(group, 'conditions')).toEqual([expect.stringContaining('["log_type"] == "k8s_audit" and ')]);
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
  ['vector', 'sources.audit.max_line_bytes', 128 * 2 ** 20],
])('%s reads lines of up to 128 MiB', (name, path, limit) => {
  expect(read(name)).toHaveProperty(path, limit);
});

test('the kof example reads lines of up to 128 MiB', () => {
  expect(dig(readKofConfig(), 'receivers', 'filelog/k8s_audit')).toMatchObject({ max_log_size: '128MiB' });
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
