import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getString } from '../src/api/json.ts';
import { generateAuditLog } from './simulate/cluster/audit-log.ts';
import { PROGRAM } from './simulate/jq.ts';
import { TYPICAL_OBJECTS } from './simulate/sizes/objects.ts';

const runPlugin = (args: string[], input = ''): string =>
  execFileSync(process.execPath, [PROGRAM, ...args], { input, maxBuffer: 1e9, stdio: 'pipe' }).toString();

/** Returns what the preset `baseline` records of the generated cluster. About 15 % of the bytes are in events with `env`. */
export function generateBaselineLog(bytes: number): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'audit-policy-bench-'));
  const policy = join(folder, 'baseline.yaml');
  writeFileSync(policy, runPlugin(['generate', 'baseline']));
  const lines: string[] = [];
  for (let seed = 1, size = 0; size < bytes; seed++) {
    const recorded = runPlugin(['filter', '-f', policy], [...generateAuditLog(120, false, seed)].join('\n'));
    for (const line of recorded.trimEnd().split('\n').map(addWorkload))
      if ((size += line.length + 1) < bytes) lines.push(line);
  }
  rmSync(folder, { recursive: true });
  return lines;
}

/** Gives each write of a Pod or a Deployment a body, whose values differ between applications. */
function addWorkload(line: string): string {
  const event = JSON.parse(line) as { verb: string; requestURI: string; objectRef?: unknown };
  const [resource, subresource, namespace = '', name = 'web'] = [
    'resource',
    'subresource',
    'namespace',
    'name',
  ].map((key) => getString(event.objectRef, key));
  const isWorkload = (resource === 'pods' || resource === 'deployments') && subresource === undefined;
  if (!isWorkload || !['create', 'update', 'patch'].includes(event.verb)) return line;
  const app = name.replace(/-.*/, '');
  const object = JSON.stringify(TYPICAL_OBJECTS.find(({ path }) => path.endsWith(`/${resource}`))?.body)
    .replaceAll('checkout', app)
    .replaceAll('shop', namespace)
    .replaceAll(/value-of-setting-\d|c{64}/g, (text) =>
      hash('sha256', text + app + namespace).slice(0, Math.max(24, text.length)),
    );
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': `${object}\n` };
  const body = event.requestURI.includes('client-side-apply')
    ? JSON.stringify({ metadata: { annotations }, spec: (JSON.parse(object) as { spec: unknown }).spec })
    : object;
  return line
    .replace('"level":"Metadata"', '"level":"Request"')
    .replace(',"requestReceivedTimestamp"', (times) => `,"requestObject":${body}${times}`);
}
