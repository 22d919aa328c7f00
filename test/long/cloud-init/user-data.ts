import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Debian installs cloud-init for the system's Python only. */
export const PYTHON = '/usr/bin/python3';
const HEADER = '## template: jinja\n#cloud-config\n';

/** The ways in which providers put files into user data. */
export const EMBEDDINGS: Record<string, (files: string[]) => string[]> = {
  'kubeadm and RKE2': (files) => files.map((file) => embedAsBlock(file, 'text/plain')),
  ClusterClass: (files) => files.map((file) => embedAsBlock(Buffer.from(file).toString('base64'), 'base64')),
  // https://github.com/k0sproject/k0smotron/blob/3897bbe645698acbe9974449bb771e949dedb77e/internal/provisioner/cloudinit.go#L66
  k0s: (files) => {
    const configs = files.map((content) => ({ write_files: [{ content, path: '/policy.yaml' }] }));
    const args = ['-C', join(import.meta.dirname, '../../tools/go'), 'run', './encode-yaml'];
    return convert('go', args, configs).map((yaml) => `${HEADER}${String(yaml)}`);
  },
};

/** https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/bootstrap/internal/cloudinit/cloudinit.go#L40 */
function embedAsBlock(content: string, encoding: string): string {
  const block = `\n${content}`.replaceAll('\n', '\n      ');
  return `${HEADER}write_files:\n-   path: /policy.yaml\n    encoding: ${encoding}\n    content: |${block}\nruncmd: []\n`;
}

/** Returns the file that cloud-init would write for each user data, or null if it cannot parse the user data. */
export function extractFiles(userData: string[]): unknown[] {
  return convert(PYTHON, [join(import.meta.dirname, 'extract.py')], userData);
}

/** Runs a program that reads and writes JSON lines. */
function convert(program: string, args: string[], values: unknown[]): unknown[] {
  const input = values.map((value) => JSON.stringify(value)).join('\n');
  const output = execFileSync(program, args, { input, encoding: 'utf8', maxBuffer: Infinity });
  return output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown);
}
