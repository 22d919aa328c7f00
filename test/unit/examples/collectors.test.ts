import { globSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { collectorText } from '../../../src/collectors/collector-text.ts';
import { dig } from '../../support/json.ts';

const FILES = globSync('examples/collectors/*.yaml');
const POLICY = { rules: [{ level: 'Metadata' }] };
const FILTER = Object.keys(dig(parse(collectorText(POLICY, 'otel')), 'processors') as object);
const read = (name: string): unknown => parse(readFileSync(`examples/collectors/${name}.yaml`, 'utf8'));

test.each(FILES)('%s is YAML, and the guide links to it', (path) => {
  expect(parse(readFileSync(path, 'utf8'))).toBeInstanceOf(Object);
  expect(readFileSync('docs/shipping.md', 'utf8')).toContain(`(../${path})`);
});

test.each([
  ['otel-file', 'file_log', []],
  ['otel-daemonset-values', 'file_log', []],
  ['otel-eks', 'awscloudwatch', []],
  ['otel-aks', 'azure_event_hub', ['transform/aks']],
])('%s remembers what it has read, and copies no field before or after the filter', (name, receiver, before) => {
  const configuration = dig(read(name), 'alternateConfig') ?? read(name);
  expect(dig(configuration, 'receivers', receiver)).toMatchObject({ storage: 'file_storage' });
  expect(dig(configuration, 'receivers', receiver)).not.toHaveProperty('operators');
  expect(dig(configuration, 'service', 'pipelines', 'logs', 'processors')).toEqual([...before, ...FILTER]);
});

test('the receiver for EKS has a start, and that for AKS fills the body', () => {
  expect(read('otel-eks')).toHaveProperty('receivers.awscloudwatch.logs.start_from');
  expect(read('otel-aks')).toHaveProperty('receivers.azure_event_hub.apply_semantic_conventions', true);
});

test('kof copies the fields only after the filter', () => {
  const [values] = Object.values(dig(read('kof-cluster-deployment'), 'spec', 'config', 'clusterAnnotations') as object) as string[];
  const config = dig(parse(values!), 'opentelemetry-kube-stack', 'collectors', 'daemon', 'config');
  expect((dig(config, 'service', 'pipelines', 'logs', 'processors') as string[]).join()).toContain([...FILTER, 'transform/audit,'].join());
});

test('the filter of Fluent Bit has the options that its script names', () => {
  const options = collectorText(POLICY, 'fluent-bit').match(/^-- {3}.*$/gm)!;
  expect(dig(read('fluent-bit'), 'pipeline', 'filters')).toEqual(parse(options.map((line) => line.slice(2)).join('\n')));
});
