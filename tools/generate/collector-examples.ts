import { readFileSync } from 'node:fs';

const FOLDER = 'examples/collectors';
/** Matches the processor's key, and the lines that are indented below it. */
const SHORTEN = /^( +)transform\/shorten:.*\n(?:\1 .*\n)*/m;

function findProcessor(name: string): { file: string; processor: string; indent: string } {
  const file = readFileSync(`${FOLDER}/${name}`, 'utf8');
  const [processor, indent] = SHORTEN.exec(file) ?? [];
  if (processor === undefined || indent === undefined)
    throw new Error(`${FOLDER}/${name}: the processor transform/shorten is missing. Add its key.`);
  return { file, processor, indent };
}

/** Returns an example with the processor `transform/shorten` of otel-file.yaml. Users copy single files, so each file needs its own copy. */
function copyProcessor(name: string, adapt = (processor: string) => processor): string {
  const source = findProcessor('otel-file.yaml');
  const { file, indent } = findProcessor(name);
  const copy = adapt(source.processor)
    .replace('\n', ' Generated from otel-file.yaml.\n')
    .replaceAll(new RegExp(`^${source.indent}`, 'gm'), indent);
  return file.replace(SHORTEN, () => copy);
}

/** kof's pipeline carries other logs too, and stores each event twice: as text and as fields. */
const adaptToKof = (processor: string): string =>
  processor
    .replaceAll("conditions: ['", '$&log.attributes["log_type"] == "k8s_audit" and ')
    .replaceAll(/\$\{env:MAX_EVENT_BYTES:-\d+\}/g, '900000');

export const collectorExamples: Readonly<Record<string, () => string>> = {
  [`${FOLDER}/kof-cluster-deployment.yaml`]: () => copyProcessor('kof-cluster-deployment.yaml', adaptToKof),
  [`${FOLDER}/otel-aks.yaml`]: () => copyProcessor('otel-aks.yaml'),
  [`${FOLDER}/otel-eks.yaml`]: () => copyProcessor('otel-eks.yaml'),
  [`${FOLDER}/otel-gateway.yaml`]: () => copyProcessor('otel-gateway.yaml'),
};
