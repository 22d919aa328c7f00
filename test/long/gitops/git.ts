import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join, relative } from 'node:path';
import { EXAMPLE_PASSAGES } from '../../../tools/release/passages.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { readExample } from '../../support/checkout-chart.ts';

/** A Git repository, with the file operations that the scenarios need. */
export class Repository {
  readonly dir: string;

  constructor(dir: string) {
    this.dir = dir;
    mkdirSync(dir, { recursive: true });
    this.git('init', '-b', 'main');
  }

  /** Runs git without the user's configuration. */
  git(...args: string[]): string {
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
    const env = { PATH: process.env.PATH };
    return execFileSync('git', [...author, ...args], { cwd: this.dir, env, encoding: 'utf8' }).trim();
  }

  /** Copies a file or folder. An example that installs the operator gets the checkout's chart. */
  copyFromProject(from: string, to = '.'): void {
    cpSync(join(REPO_ROOT, from), join(this.dir, to), { recursive: true });
    for (const file of Object.keys(EXAMPLE_PASSAGES)) {
      const path = relative(from, file);
      if (!path.startsWith('..')) this.write(join(to, path), readExample(join(REPO_ROOT, file)));
    }
  }

  read(file: string): string {
    return readFileSync(join(this.dir, file), 'utf8');
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.dir, file)), { recursive: true });
    writeFileSync(join(this.dir, file), text);
  }

  /** Replaces text that the file must contain. */
  edit(file: string, from: string | RegExp, to: string): void {
    const text = this.read(file);
    assert.notEqual(text.replace(from, to), text, `${file} does not contain ${String(from)}`);
    this.write(file, text.replace(from, to));
  }

  /** Commits all files, and returns the commit's ID. */
  commit(): string {
    this.git('add', '-A');
    this.git('commit', '--allow-empty', '-m', 'change');
    return this.git('rev-parse', 'HEAD');
  }
}

/** Serves the named repositories in a folder for fetching, on loopback: https://git-scm.com/docs/http-protocol */
export async function serveRepositories(dir: string): Promise<{ url: string; stop: () => void }> {
  const server = createServer((request, response) => {
    const name = /^\/(\w+)\//.exec(request.url ?? '')?.[1] ?? '';
    const isDiscovery = request.method === 'GET';
    response.setHeader(
      'content-type',
      `application/x-git-upload-pack-${isDiscovery ? 'advertisement' : 'result'}`,
    );
    if (isDiscovery) response.write('001e# service=git-upload-pack\n0000');
    const git = spawn('git', [
      'upload-pack',
      '--stateless-rpc',
      ...(isDiscovery ? ['--advertise-refs'] : []),
      join(dir, name),
    ]);
    request.pipe(git.stdin).on('error', () => response.destroy());
    git.stdout.pipe(response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => void server.close(),
  };
}
