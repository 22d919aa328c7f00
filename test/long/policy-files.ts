import { randomUUID } from 'node:crypto';
import { readFile, readdir, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { formatPreset } from '../../src/cli/commands/generate.ts';
import { readPolicyFile, readPolicySpec, type AcceptedPolicy } from '../../src/policy/content.ts';
import { decodePolicyText } from '../../src/policy/decode/file.ts';
import { compilePolicy } from '../../src/policy/evaluate.ts';
import { parseKubernetesVersion, type KubernetesVersion } from '../../src/policy/kubernetes-version.ts';
import { PRESETS } from '../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS } from '../../src/analysis/presets/preset.ts';
import { predictLoadError } from '../oracle/load-error.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { RELEASES } from '../control-plane/releases.ts';
import { startControlPlane, type ControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../support/api.ts';
import { createServiceAccount, createToken } from '../support/namespace.ts';
import { readDocuments } from '../support/read-documents.ts';
import { readAuditLog, type Audited } from './policy-files/audit-log.ts';
import { ADMIN, ANONYMOUS, CALLERS, SAMPLES, SERVICE_ACCOUNT, type Caller } from './policy-files/requests.ts';
import { ROWS, type Row } from './policy-files/rows.ts';

/**
 * Starts real API servers with policy files: `node test/long/policy-files.ts [VERSION...]`. They must accept the rendered bytes of every
 * policy that this program accepts, and audit requests at the predicted levels and stages. A file that this program rejects must also be
 * rejected, or be interpreted differently from how it is written.
 */
/** What kube-apiserver logs when its strict decoder rejects a file and its lenient decoder accepts it. */
const COMPLAINT = 'falling back to lenient decoding';

interface Accepted {
  name: string;
  content: AcceptedPolicy;
}

class Server {
  readonly #controlPlane: ControlPlane;
  readonly #tokens: ReadonlyMap<Caller, string>;
  readonly #file: string;
  #logged = 0;

  private constructor(controlPlane: ControlPlane, tokens: ReadonlyMap<Caller, string>) {
    this.#controlPlane = controlPlane;
    this.#tokens = tokens;
    this.#file = join(controlPlane.dir, 'policy.yaml');
  }

  static async start(version: string): Promise<Server> {
    const controlPlane = await startControlPlane({ version });
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    const [, , namespace = '', name = ''] = SERVICE_ACCOUNT.user.split(':');
    await createServiceAccount(api, namespace, name);
    const token = await createToken(api, namespace, name);
    api.close();
    return new Server(
      controlPlane,
      new Map([
        [ADMIN, controlPlane.token],
        [ANONYMOUS, ''],
        [SERVICE_ACCOUNT, token],
      ]),
    );
  }

  get version(): KubernetesVersion {
    const version = parseKubernetesVersion(this.#controlPlane.version);
    if (!version) throw new Error(`a strange version: ${this.#controlPlane.version}`);
    return version;
  }

  stop(): Promise<void> {
    return this.#controlPlane.stop();
  }

  /** Starts kube-apiserver with this policy file. Returns its log, and whether it is up. */
  async restart(policyFile: string): Promise<{ isUp: boolean; said: string }> {
    await writeFile(this.#file, policyFile);
    await this.#controlPlane.stopApiserver('SIGKILL');
    this.#logged = (await this.#log()).length;
    await truncate(this.#controlPlane.logs.audit).catch(() => undefined);
    const failure = await this.#controlPlane.restartApiserver({ auditPolicyFile: this.#file }).then(
      () => undefined,
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );
    if (failure !== undefined && !failure.startsWith('kube-apiserver ended while starting'))
      throw new Error(failure);
    const said = (await this.#log()).slice(this.#logged);
    // klog writes an error as a quoted string.
    return { isUp: failure === undefined, said: said.replace(/\\(["\\])/g, '$1') };
  }

  /** Sends every sample as every caller. Returns the audited events of each request, in this order. */
  async sendAll(): Promise<(Audited | undefined)[]> {
    const ids: string[] = [];
    const api = await apiFromKubeconfig(this.#controlPlane.kubeconfig);
    for (const caller of CALLERS) {
      for (const sample of SAMPLES) ids.push(await send(api, this.#tokens.get(caller) ?? '', sample));
    }
    api.close();
    // A request's last event is written after its response.
    await sleep(500);
    const log = await readAuditLog(this.#controlPlane.logs.audit);
    return ids.map((id) => log.get(id));
  }

  async probeAuditLevel(): Promise<string> {
    const api = await apiFromKubeconfig(this.#controlPlane.kubeconfig);
    const sample = { method: 'GET', path: '/api/v1/namespaces/default/configmaps/sample' };
    const id = await send(api, this.#tokens.get(ADMIN) ?? '', sample);
    api.close();
    await sleep(500);
    return (await readAuditLog(this.#controlPlane.logs.audit)).get(id)?.level ?? 'None';
  }

  #log(): Promise<string> {
    return readFile(this.#controlPlane.logs.apiserver, 'utf8');
  }
}

/** Sends a request. Returns its auditID, which a client may choose. */
async function send(
  api: Api,
  token: string,
  { method, path, body }: { method: string; path: string; body?: object },
): Promise<string> {
  const id = randomUUID();
  const caller = token === '' ? {} : { authorization: `Bearer ${token}` };
  await api.raw(method, path, {
    ...(body ? { body } : {}),
    headers: { authorization: '', ...caller, 'audit-id': id },
  });
  return id;
}

/** Returns the events that `sendAll` must find for each request, as predicted by src/policy. */
function predictAudit({ policy }: AcceptedPolicy): (Audited | undefined)[] {
  const evaluator = compilePolicy(policy);
  return CALLERS.flatMap(({ user, groups }) =>
    SAMPLES.map(({ path, attributes, isLongRunning }) => {
      const decision = evaluator({ user, groups, path: path.replace(/\?.*/, ''), ...attributes });
      if (decision.level === 'None') return undefined;
      const stages = ['RequestReceived', ...(isLongRunning ? ['ResponseStarted'] : []), 'ResponseComplete'];
      return {
        level: decision.level,
        stages: stages.filter((stage) => !decision.omitStages.includes(stage)),
      };
    }),
  );
}

async function loadExamples(): Promise<Accepted[]> {
  const folder = join(REPO_ROOT, 'examples/policies');
  const examples: Accepted[] = [];
  for (const file of (await readdir(folder)).sort()) {
    for (const manifest of await readDocuments(join(folder, file))) {
      const { accepted, problems } = readPolicySpec(manifest.spec);
      if (!accepted) throw new Error(`examples/policies/${file} is refused: ${JSON.stringify(problems)}`);
      examples.push({ name: basename(file, '.yaml'), content: accepted });
    }
  }
  const anyGroup = { policy: { rules: [{ level: 'Metadata', resources: [{ group: '*' }] }] } };
  const { accepted } = readPolicySpec(anyGroup);
  if (!accepted) throw new Error('group "*" is refused');
  return [...examples, ...loadPresets(), { name: 'a policy for the newest Kubernetes', content: accepted }];
}

function loadPresets(): Accepted[] {
  return PRESETS.map((preset) => {
    const built = preset.build({ knownApis: KUBERNETES_APIS, groups: ['system:masters'] });
    const { accepted, problems } = readPolicyFile(formatPreset(preset, built, 'generate'));
    if (!accepted) throw new Error(`preset ${preset.name} is refused: ${JSON.stringify(problems)}`);
    return { name: `preset ${preset.name}`, content: accepted };
  });
}

async function checkAccepted(server: Server, { content }: Accepted): Promise<string[]> {
  const refusals = content.checkVersion(server.version);
  const { isUp, said } = await server.restart(content.yaml);
  if (refusals.length > 0) {
    const words = predictLoadError(content.policy, server.version) ?? '(nothing)';
    return [...(isUp ? ['it starts'] : []), ...(said.includes(words) ? [] : [`it does not say: ${words}`])];
  }
  if (!isUp) return [`it ends: ${lastLine(said)}`];
  if (said.includes(COMPLAINT)) return ['it falls back to its lenient reader'];
  const [expected, actual] = [predictAudit(content), await server.sendAll()];
  return expected.flatMap((predicted, i) => {
    if (isSameAudit(predicted, actual[i])) return [];
    const caller = CALLERS[Math.trunc(i / SAMPLES.length)]!.name;
    const { method, path } = SAMPLES[i % SAMPLES.length]!;
    return [
      `${caller} ${method} ${path}: expected ${JSON.stringify(predicted)}, found ${JSON.stringify(actual[i])}`,
    ];
  });
}

/** Whether the audited events are as expected. If every stage is omitted, nothing is written, regardless of the level. */
function isSameAudit(expected: Audited | undefined, found: Audited | undefined): boolean {
  return isDeepStrictEqual(expected?.stages.length === 0 ? undefined : expected, found);
}

async function checkRejected(server: Server, { file, says = '', readOtherwise }: Row): Promise<string[]> {
  const accepted = readPolicyFile(file).accepted;
  if (accepted?.checkVersion(server.version).length === 0) return ['the validator accepts it'];
  const { isUp, said } = await server.restart(file);
  if (!readOtherwise) {
    if (isUp) return [`kube-apiserver starts, and audits the GET at ${await server.probeAuditLevel()}`];
    const { policy } = decodePolicyText(file);
    const words = [says, policy ? (predictLoadError(policy, server.version) ?? '') : ''];
    return words
      .filter((part) => !said.includes(part))
      .map((part) => `it ends, but does not say ${JSON.stringify(part)}: ${lastLine(said)}`);
  }
  if (!isUp) return [`it ends: ${lastLine(said)}`];
  const level = await server.probeAuditLevel();
  return level === readOtherwise.gets ? [] : [`the GET is audited at ${level}, not at ${readOtherwise.gets}`];
}

function lastLine(text: string): string {
  return text.trimEnd().split('\n').at(-1) ?? '';
}

const accepted = await loadExamples();
let passed = 0;
let failed = 0;
const printResult = (name: string, wrong: readonly string[]): void => {
  if (wrong.length === 0) passed++;
  else failed++;
  console.log(
    [`${wrong.length === 0 ? 'ok    ' : 'FAILED'} ${name}`, ...wrong.map((line) => `       ${line}`)].join(
      '\n',
    ),
  );
};
for (const version of process.argv.length > 2 ? process.argv.slice(2) : RELEASES) {
  const server = await Server.start(version);
  try {
    for (const example of accepted) {
      const isFit = example.content.checkVersion(server.version).length === 0;
      printResult(
        `${version} ${isFit ? 'takes' : 'refuses'} ${example.name}`,
        await checkAccepted(server, example),
      );
    }
    for (const row of ROWS) {
      const how = row.readOtherwise ? 'reads otherwise' : 'refuses';
      printResult(`${version} ${how}: ${row.what}`, await checkRejected(server, row));
    }
  } finally {
    await server.stop();
  }
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;
