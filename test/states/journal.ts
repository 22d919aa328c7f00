import { ANNOTATION_PRE_UPDATE, ANNOTATION_RELEASE, ANNOTATION_PENDING_TESTS } from '../../src/api/names.ts';
import { isKubeError } from '../../src/framework/kube/errors.ts';
import type { WriteRequest } from '../../src/framework/kube/client.ts';
import type { ExchangeInfo } from '../../src/framework/kube/http-transport.ts';
import { collectionPath, objectPath } from '../../src/framework/kube/resources.ts';
import type { ReconcileOutcome } from '../../src/framework/runtime/controller.ts';
import { dig } from '../support/json.ts';
import type { RunningOperator } from '../support/operator.ts';
import type { Scenario } from '../support/scenario.ts';
import type { World } from './world.ts';

/** Records the operator's actions on one cluster since a given moment, also across a restart of the operator. */
export class Journal {
  readonly #s: Scenario;
  readonly #namespace: string;
  readonly #cluster: string;
  readonly #id: string;
  readonly #operator: RunningOperator;
  readonly #writesFrom: number;
  readonly #exchangesFrom: number;
  readonly #outcomesFrom: number;

  constructor({ s, namespace, name, id }: Pick<World, 's' | 'namespace' | 'name' | 'id'>) {
    this.#s = s;
    this.#namespace = namespace;
    this.#cluster = name;
    this.#id = id;
    this.#operator = s.operator;
    this.#writesFrom = s.operator.writes.length;
    this.#exchangesFrom = s.operator.exchanges.length;
    this.#outcomesFrom = s.operator.outcomes.length;
  }

  /** Returns every write that concerns the cluster, in the notation of the state table. */
  writes(): string[] {
    const { writes, exchanges } = this.#s.operator;
    const seen = this.#since(exchanges, this.#exchangesFrom);
    const answered = new Set<ExchangeInfo>();
    let hasLostToFlux = false;
    return this.#since(writes, this.#writesFrom)
      .filter((write) => this.#isAboutTheCluster(write))
      .flatMap((write) => {
        const answer = seen.find((exchange) => !answered.has(exchange) && isResponseTo(write, exchange));
        if (answer) answered.add(answer);
        const isCorrection = hasLostToFlux && isSnapshotPatch(write);
        hasLostToFlux = isOutdatedApply(write, answer);
        if (hasLostToFlux || isCorrection || isCausedByPendingTests(write, answer)) return [];
        return `${describeWrite(write)}${answer?.error === undefined ? '' : ' (refused)'}`;
      });
  }

  /** Returns the results of the cluster's reconciles. */
  outcomes(): ReconcileOutcome[] {
    return this.#since(this.#s.operator.outcomes, this.#outcomesFrom).filter(({ key }) =>
      key.endsWith(`/${this.#cluster}`),
    );
  }

  #since<T>(list: readonly T[], from: number): readonly T[] {
    return this.#s.operator === this.#operator ? list.slice(from) : list;
  }

  #isAboutTheCluster({ resource, name }: WriteRequest): boolean {
    if (NOT_COUNTED.includes(resource.kind) || name.namespace !== this.#namespace) return false;
    // Each row has its own policies, and so its own ControllerRevisions.
    if (resource.kind === 'ControllerRevision') return this.#revisions().has(name.name);
    return name.name === this.#cluster || name.name === `${this.#cluster}-audit-policy`;
  }

  /** Finds the revisions of the row's policies by their content, which only the create request contains. */
  #revisions(): Set<string> {
    const kept = this.#s.operator.writes.filter(
      ({ resource, body }) =>
        resource.kind === 'ControllerRevision' && JSON.stringify(body).includes(`- ${this.#id}\\n`),
    );
    return new Set(kept.map(({ name }) => name.name));
  }
}

/** Kinds that the states table shows in other columns, or that other tests cover. */
const NOT_COUNTED = ['Event', 'ClusterAuditPolicy', 'ClusterAuditReport'];

/** Another controller stores a namespace's pending tests, at any moment. A write that loses the race for the same revision is repeated. */
function isCausedByPendingTests({ body, resource, verb }: WriteRequest, answer?: ExchangeInfo): boolean {
  if (resource.kind !== 'ControllerRevision') return false;
  const isPendingTests = verb === 'mergePatch' && JSON.stringify(body).includes(ANNOTATION_PENDING_TESTS);
  return isPendingTests || isKubeError(answer?.error, 'Conflict', 'AlreadyExists');
}

/**
 * Flux writes a HelmRelease's status at any moment. A values write that loses this race is repeated after its snapshot is corrected
 * (ADR 20), and the table lists only the repetition.
 */
function isOutdatedApply({ resource, verb }: WriteRequest, answer?: ExchangeInfo): boolean {
  const error = answer?.error;
  const isOutdated = isKubeError(error, 'Conflict') && error.conflicts.length === 0;
  return isOutdated && verb === 'apply' && resource.kind === 'HelmRelease';
}

function isSnapshotPatch({ body }: WriteRequest): boolean {
  const keys = Object.keys(dig(body, 'metadata', 'annotations') ?? {});
  return keys.length > 0 && keys.every((key) => key === ANNOTATION_PRE_UPDATE || key === ANNOTATION_RELEASE);
}

const METHODS = { create: 'POST', mergePatch: 'PATCH', jsonPatch: 'PATCH', apply: 'PATCH', delete: 'DELETE' };

function isResponseTo({ verb, resource, name, subresource }: WriteRequest, exchange: ExchangeInfo): boolean {
  if (exchange.method !== METHODS[verb]) return false;
  if (verb !== 'create') return exchange.path === objectPath(resource, name, subresource);
  // For a rejected create, only the error message names the object. If all creates are rejected, the object does not matter.
  const { path, error } = exchange;
  const isRefused = [`"${name.name}"`, 'cannot create resource'].some((part) => String(error).includes(part));
  return path === collectionPath(resource, name.namespace) && isRefused;
}

function describeWrite({ verb, resource, subresource }: WriteRequest): string {
  if (subresource === 'status' && resource.kind === 'ClusterDeployment') return 'status';
  const word = verb === 'mergePatch' || verb === 'jsonPatch' ? 'patch' : verb;
  return `${word} ${resource.kind}${subresource === undefined ? '' : `/${subresource}`}`;
}
