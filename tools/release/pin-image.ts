import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument, stringify } from 'yaml';

/** Makes a copy of the operator's chart use a released image: `node pin-image.ts CHART REPOSITORY@DIGEST`. */
const [chart = '', image = ''] = process.argv.slice(2);
const [, repository] = /^(\S+)@sha256:[0-9a-f]{64}$/.exec(image) ?? [];
if (repository === undefined) throw new Error(`not an image with a digest: "${image}"`);

function setField(file: string, path: string[], value: string): void {
  const document = parseDocument(readFileSync(join(chart, file), 'utf8'));
  document.setIn(path, value);
  writeFileSync(join(chart, file), document.toString({ lineWidth: 0 }));
}

setField('values.yaml', ['image', 'repository'], repository);
setField('Chart.yaml', ['annotations', 'releasedImage'], image);
setField(
  'Chart.yaml',
  ['annotations', 'artifacthub.io/images'],
  stringify([{ name: 'audit-policy-operator', image }]),
);
