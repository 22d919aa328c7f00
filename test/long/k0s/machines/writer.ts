import assert from 'node:assert/strict';
import type { RequestOptions } from 'node:https';
import type { AnySite } from '../../machines/site.ts';
import { probe } from '../../node/probe.ts';
import { until } from '../../node/processes.ts';

const PATH = '/api/v1/namespaces/default/configmaps';

/** Creates one ConfigMap per second through the control-plane endpoint. */
export class Writer {
  /** Whether each write was acknowledged. The index is part of the ConfigMap's name. */
  readonly #writes: Promise<boolean>[] = [];
  readonly #timer: NodeJS.Timeout;
  #checked = 0;

  constructor(credentials: RequestOptions) {
    const request = {
      ...credentials,
      method: 'POST',
      path: PATH,
      headers: { 'content-type': 'application/json' },
    };
    this.#timer = setInterval(() => {
      const metadata = { name: `write-${this.#writes.length}` };
      this.#writes.push(probe(request, JSON.stringify({ metadata })));
    }, 1000);
  }

  /** Checks that the cluster accepts writes and has lost none, and records the failures since the previous check. */
  async check(site: AnySite): Promise<void> {
    await until(async () => assert.ok(await this.#writes.at(-1), 'the cluster accepts no write'), 60);
    const writes = await Promise.all(this.#writes);
    const stored = await until(
      () => site.run(`kubectl --kubeconfig edge-1.kubeconfig get --raw ${PATH}`),
      30,
    );
    const names = new Set(stored.match(/write-\d+/g));
    const acknowledged = writes.flatMap((isOk, index) => (isOk ? [`write-${index}`] : []));
    assert.deepEqual(
      acknowledged.filter((name) => !names.has(name)),
      [],
    );

    const recent = writes.slice(this.#checked);
    this.#checked = writes.length;
    const outages = [...recent.map(Number).join('').matchAll(/0+/g)].map(
      (run) => `${run[0].length} after ${run.index} s`,
    );
    site.record(`  failed writes in ${recent.length} s: ${outages.join(', ') || 'none'}`);
    site.record(`  all ${acknowledged.length} acknowledged writes exist`);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
