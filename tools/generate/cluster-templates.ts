import { readdirSync, readFileSync } from 'node:fs';

const FOLDER = 'charts/cluster-templates';
const CHARTS = ['k0s', 'k0smotron', 'kubeadm', 'rke2'];

interface Schema {
  properties: Record<string, unknown>;
}
type Generated = [path: string, generate: () => string];

const read = (path: string): string => readFileSync(`${FOLDER}/${path}`, 'utf8');
const readSchema = (chart: string): Schema => JSON.parse(read(`${chart}/values.schema.json`)) as Schema;

/** Copies templates and schema properties from `common` into a chart. The chart keeps its other properties. */
function share(chart: string, templates: readonly string[], properties: readonly string[]): Generated[] {
  const schema = (): string => {
    const own = readSchema(chart);
    const common = readSchema('common');
    for (const name of properties) own.properties[name] = common.properties[name];
    return JSON.stringify(own, null, 2);
  };
  return [
    [`${FOLDER}/${chart}/values.schema.json`, schema],
    ...templates.map((file): Generated => [
      `${FOLDER}/${chart}/templates/${file}`,
      () => read(`common/templates/${file}`),
    ]),
  ];
}

/** The parts that the cluster charts share. They are copied because each chart must be self-contained. */
export const clusterTemplates: Readonly<Record<string, () => string>> = Object.fromEntries([
  ...CHARTS.flatMap((chart) =>
    share(chart, readdirSync(`${FOLDER}/common/templates`), Object.keys(readSchema('common').properties)),
  ),
  ...share('clusterclass', ['_audit.tpl'], ['audit']),
]);
