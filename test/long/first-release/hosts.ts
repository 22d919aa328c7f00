import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { createAuthority } from '../../support/certificates.ts';

const hash = (algorithm: string, bytes: Buffer) => createHash(algorithm).update(bytes).digest('hex');

/** One HTTPS server on loopback that stands in for the chart registry, the releases page and npm's registry. */
export class Hosts {
  readonly #authority = createAuthority('first-release');
  readonly #content = new Map<string, { bytes: Buffer; type: string }>();
  readonly #server = createServer(this.#authority.issue('hosts', ['127.0.0.1']), (request, response) => {
    this.#answer(request, response).catch(() => response.destroy());
  });

  get ca(): string {
    return this.#authority.ca;
  }

  /** The address and port, without a scheme. */
  get host(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async start(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }

  /** Serves each file of a folder below a path, as `gh release create` does. */
  publishFiles(path: string, folder: string): void {
    for (const name of globSync('*', { cwd: folder }))
      this.#store(`${path}/${name}`, readFileSync(join(folder, name)));
  }

  /** Serves an npm package at the root of the server. */
  publishPackage(manifest: { name: string; version: string }, archive: string): void {
    const { name, version } = manifest;
    const bytes = readFileSync(archive);
    const dist = { tarball: `https://${this.host}/${name}.tgz`, shasum: hash('sha1', bytes) };
    const index = { name, 'dist-tags': { latest: version }, versions: { [version]: { ...manifest, dist } } };
    this.#store(`/${name}.tgz`, bytes);
    this.#store(`/${name}`, Buffer.from(JSON.stringify(index)), 'application/json');
  }

  #store(path: string, bytes: Buffer, type = 'application/octet-stream'): void {
    this.#content.set(path, { bytes, type });
  }

  /** Implements pulls and monolithic pushes: https://github.com/opencontainers/distribution-spec/blob/main/spec.md */
  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname } = new URL(request.url ?? '', 'https://127.0.0.1');
    if (request.method === 'POST') return void response.writeHead(202, { location: pathname }).end();
    if (request.method === 'PUT') {
      const bytes = await buffer(request);
      const digest = `sha256:${hash('sha256', bytes)}`;
      const location = pathname.replace(/(uploads\/|[^/]+)$/, digest);
      for (const path of [pathname, location]) this.#store(path, bytes, request.headers['content-type']);
      return void response.writeHead(201, { location, 'docker-content-digest': digest }).end();
    }
    const found = this.#content.get(pathname);
    if (found === undefined) return void response.writeHead(pathname === '/v2/' ? 200 : 404).end();
    const { bytes, type } = found;
    const digest = `sha256:${hash('sha256', bytes)}`;
    response
      .writeHead(200, {
        'content-type': type,
        'content-length': bytes.length,
        'docker-content-digest': digest,
      })
      .end(bytes);
  }
}
