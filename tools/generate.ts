import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { format, getFileInfo, resolveConfig } from 'prettier';
import { renderAnnotationsPage } from './generate/annotations.ts';
import { chartCrds } from './generate/chart-crds.ts';
import { renderChartReadme } from './generate/chart-readme.ts';
import { renderCliPage } from './generate/cli.ts';
import { clusterTemplates } from './generate/cluster-templates.ts';
import { collectorExamples } from './generate/collector-examples.ts';
import { renderConditionsPage } from './generate/conditions.ts';
import { renderDetectionsPage } from './generate/detections.ts';
import { renderErrorsPage } from './generate/errors.ts';
import { renderEventsPage } from './generate/events.ts';
import { examplePolicies } from './generate/example-policies.ts';
import { renderGatesPage } from './generate/gates.ts';
import { renderMetricsPage } from './generate/metrics.ts';
import { policySchemas } from './generate/policy-schemas.ts';
import { renderPresetsPage } from './generate/presets.ts';
import { renderLintCorpusPage } from './generate/lint-counts.ts';
import { renderLintRulesPage } from './generate/lint-rules.ts';
import { renderRecordsPage } from './generate/records.ts';
import { renderReportsPage } from './generate/reports.ts';

/**
 * Generates the files below. `npm run generate` writes them. `npm run generate -- --check` only compares them, and lists the outdated
 * files. Exit status: 0 up to date or written, 1 out of date, 2 usage error.
 */
const GENERATORS: Readonly<Record<string, () => string>> = {
  ...chartCrds,
  ...clusterTemplates,
  'charts/audit-policy-operator/README.md': renderChartReadme,
  'docs/reference/annotations.md': renderAnnotationsPage,
  'docs/reference/cli.md': renderCliPage,
  'docs/reference/conditions.md': renderConditionsPage,
  'docs/reference/detections.md': renderDetectionsPage,
  'docs/reference/errors.md': renderErrorsPage,
  'docs/reference/events.md': renderEventsPage,
  'docs/reference/lint-rules.md': renderLintRulesPage,
  'docs/reference/presets.md': renderPresetsPage,
  'docs/reference/metrics.md': renderMetricsPage,
  'docs/reference/reports.md': renderReportsPage,
  ...collectorExamples,
  ...examplePolicies,
  ...policySchemas,
  'src/operator/plan/gates.md': renderGatesPage,
  'src/operator/plan/records.md': renderRecordsPage,
  'test/corpus/lint/README.md': renderLintCorpusPage,
};

const ROOT = join(import.meta.dirname, '..');

async function main(isCheck: boolean): Promise<number> {
  const stale: string[] = [];
  for (const [path, generate] of Object.entries(GENERATORS)) {
    const file = join(ROOT, path);
    const { ignored } = await getFileInfo(file, { ignorePath: join(ROOT, '.prettierignore') });
    const options = { ...(await resolveConfig(file)), filepath: file };
    const text = ignored ? generate() : await format(generate(), options);
    if (text === (await readFile(file, 'utf8').catch(() => undefined))) continue;
    stale.push(path);
    if (!isCheck) await writeFile(file, text);
  }
  const total = Object.keys(GENERATORS).length;
  if (stale.length === 0) console.log(`${total} generated files are up to date`);
  else if (isCheck) console.error(`out of date: ${stale.join(', ')}; run npm run generate`);
  else console.log(`written: ${stale.join(', ')}`);
  return isCheck && stale.length > 0 ? 1 : 0;
}

const args = process.argv.slice(2);
if (args.some((arg) => arg !== '--check')) {
  console.error('usage: npm run generate [-- --check]');
  process.exitCode = 2;
} else {
  process.exitCode = await main(args.includes('--check'));
}
