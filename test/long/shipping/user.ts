import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { parse } from 'yaml';
import { asString, dig } from '../../support/json.ts';
import { MAX_ROLLOUT_SECONDS, type Site } from '../machines/site.ts';
import { until } from '../node/processes.ts';
import { OPERATOR_REPOSITORY } from '../node/workspace.ts';
import type { Store } from '../stores/programs.ts';
import { TOKEN } from './network.ts';

const VERSION = asString(dig(JSON.parse(readFileSync('package.json', 'utf8')), 'version'), 'version');
export const IMAGE = `${OPERATOR_REPOSITORY}:${VERSION}`;
export const WORKLOAD = 'kubectl --kubeconfig edge-1.kubeconfig';

/** Runs the command for the login that `enrol` has printed. */
export async function createToken(site: Site, printed: string): Promise<void> {
  writeFileSync(join(site.dir, 'token'), TOKEN);
  site.record(await site.run(/kubectl audit-policy store-login .*/.exec(printed)?.[0] ?? 'false'));
}

export function waitForReason(site: Site, reason: string): Promise<void> {
  return until(
    async () => assert.equal(dig(await site.readCondition(), 'reason'), reason),
    MAX_ROLLOUT_SECONDS,
  );
}

/** Returns the output of `verify`, whether or not it passes. */
export function readVerify(site: Site): Promise<string> {
  return site.run('kubectl audit-policy verify -n fleet edge-1 || [ $? = 1 ]');
}

/** Asks for a Secret with a new name four times a second, each time on a new connection, and remembers the requests that were answered. */
export async function startRequests(site: Site, store: Store) {
  await site.run(
    `kubectl get secret -n fleet edge-1-kubeconfig -o jsonpath='{.data.value}' | base64 -d > edge-1.kubeconfig`,
  );
  const config: unknown = parse(readFileSync(join(site.dir, 'edge-1.kubeconfig'), 'utf8'));
  const decode = (...path: (string | number)[]) => Buffer.from(String(dig(config, ...path)), 'base64');
  const options = {
    agent: false,
    timeout: 3000,
    ca: decode('clusters', 0, 'cluster', 'certificate-authority-data'),
    cert: decode('users', 0, 'user', 'client-certificate-data'),
    key: decode('users', 0, 'user', 'client-key-data'),
  };
  const answered: string[] = [];
  let next = 0;
  const timer = setInterval(() => {
    const name = `request-${next++}`;
    const url = `${String(dig(config, 'clusters', 0, 'cluster', 'server'))}/api/v1/namespaces/default/secrets/${name}`;
    const sent = request(url, options, (response) => {
      if (response.resume().statusCode === 404) answered.push(name);
    });
    sent
      .on('timeout', () => sent.destroy())
      .on('error', () => undefined)
      .end();
  }, 250).unref();
  return {
    stop: () => clearInterval(timer),
    /** Forgets the requests so far, and returns those that the store does not get within a minute. */
    async takeMissing(): Promise<string[]> {
      const expected = answered.splice(0);
      assert.ok(expected.length > 0, 'no request was answered');
      let missing = expected;
      await until(async () => {
        const query = `k8s.cluster.name:="${site.namespace}/edge-1" "default/secrets"`;
        const text = await store.run(
          `curl -f ${store.url}/select/logsql/query --data-urlencode 'query=${query}'`,
        );
        const stored = new Set(text.match(/request-\d+/g));
        missing = expected.filter((name) => !stored.has(name));
        assert.equal(missing.length, 0);
      }, 60).catch(() => undefined);
      site.record(`  the store has ${expected.length - missing.length} of ${expected.length} requests`);
      return missing;
    },
  };
}
