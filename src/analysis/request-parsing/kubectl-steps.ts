import { CATEGORY_ALL } from '../../policy/kubernetes-api.ts';
import type { KubectlLine } from './kubectl-line.ts';
import {
  type RequestTarget,
  isCollectionRequest,
  toRequestPath,
  parseRequest,
} from '../../policy/request-path.ts';
import { UnclearRequest } from './request-spec.ts';
import { type NamedResource, findResource, guessResource, resolveKind } from '../../policy/resource-name.ts';
import type { AuditPolicy } from '../../policy/types.ts';

export interface ManifestObject {
  apiVersion: string;
  kind: string;
  namespace?: string;
  name: string;
}

/** One object, or a collection if `name` is empty. */
export interface Target {
  /** The resource as the user typed it. */
  word: string;
  resource: NamedResource;
  name: string;
  /** The namespace from the manifest, if any. */
  namespace?: string;
}

/**
 * Parses the targets of a command: `pods`, `pods,svc`, `pods web db`, `pod/web svc/db`, or the `objects` from the `-f` files (undefined if
 * they were not read). Throws UnclearRequest if the target is missing or contradictory.
 */
export function parseTargets(
  { args, flags }: KubectlLine,
  objects: readonly ManifestObject[] | undefined,
  group?: string,
  policies?: readonly AuditPolicy[],
): Target[] {
  if (flags.has('filename') || flags.has('kustomize')) {
    if (objects === undefined || flags.has('kustomize'))
      throw new UnclearRequest(
        'explain cannot read these files',
        '. Describe the request with --verb and --resource',
      );
    if (objects.length === 0) throw new UnclearRequest('the files passed to -f contain no objects');
    return objects.map(fromManifest);
  }
  const [first, ...names] = args;
  if (first === undefined)
    throw new UnclearRequest('no resource given. Name one, such as pods or deployment/web');
  if (args.every((arg) => arg.includes('/')))
    return args.map((arg) => parseTypeAndName(arg, group, policies));
  if (first.includes('/'))
    throw new UnclearRequest(
      `"${first}" is TYPE/NAME, but the other arguments are not. Use the same form for all of them`,
    );
  const types = first.split(',').flatMap((word) => (word === 'all' ? CATEGORY_ALL : [word]));
  return types.flatMap((word) => {
    const resource = guessResource(word, group, policies);
    return names.length === 0
      ? [{ word, resource, name: '' }]
      : names.map((name) => ({ word, resource, name }));
  });
}

function parseTypeAndName(text: string, group?: string, policies?: readonly AuditPolicy[]): Target {
  const [word = '', name = '', ...more] = text.split('/');
  if (word === '' || name === '' || more.length > 0) throw new UnclearRequest(`"${text}" is not TYPE/NAME`);
  return { word, resource: guessResource(word, group, policies), name };
}

function fromManifest({ apiVersion, kind, name, namespace }: ManifestObject): Target {
  const resource = resolveKind(apiVersion, kind);
  return { word: kind, resource, name, ...(namespace === undefined ? {} : { namespace }) };
}

/** Returns "" for cluster-scoped requests, including lists with `-A`. */
function resolveNamespace({ flags }: KubectlLine, { resource, name, namespace }: Target): string {
  if (!resource.isNamespaced) return resource.resource === 'namespaces' && resource.group === '' ? name : '';
  const isEverywhere = flags.has('all-namespaces') && name === '';
  return isEverywhere ? '' : (namespace ?? flags.get('namespace')?.at(-1) ?? 'default');
}

export interface Step {
  target: RequestTarget;
  /** False for supporting requests, which prepare for the main request or wait for its result. */
  isMain: boolean;
  /** The condition under which kubectl sends the request. Omitted if the request is always sent. */
  note?: string;
}

export interface KubectlCommand extends KubectlLine {
  objects?: readonly ManifestObject[];
  /** The API group to use for a resource that this tool does not know. */
  apiGroup?: string;
  /** The policies that will decide the requests. */
  policies?: readonly AuditPolicy[];
}

/** Placeholder for the name of each object in a list. */
export const ANY_NAME = 'NAME';
const EACH_OBJECT_NOTE = 'for each listed object';
const WEBSOCKET_NOTE = 'kubectl 1.31 and newer, over WebSockets';
const SPDY_NOTE = 'older kubectl';

interface StepOptions {
  isMain?: boolean;
  note?: string;
  subresource?: string;
}

export function step(
  line: KubectlCommand,
  verb: string,
  target: Target,
  { isMain = true, note, subresource = target.resource.subresource }: StepOptions = {},
): Step {
  const { resource, name } = target;
  const attributes = {
    verb,
    namespace: resolveNamespace(line, target),
    apiGroup: resource.group,
    apiVersion: resource.version,
    resource: resource.resource,
    subresource,
    // A create request carries the name in its body, unless it targets a subresource.
    name: verb === 'create' && subresource === '' ? '' : name,
    isResourceRequest: true,
  };
  // A request for all Namespaces has an empty namespace attribute, unlike a request for a single Namespace.
  if (isCollectionRequest(verb, subresource) && !resource.isNamespaced) attributes.namespace = '';
  return {
    target: { ...attributes, path: toRequestPath(attributes) },
    isMain,
    ...(note === undefined ? {} : { note }),
  };
}

/** Builds a request for a URL. A URL that is passed with `--raw` may refer to a resource. */
export function toUrlStep(method: string, url: string): Step {
  return { target: parseRequest(method, url), isMain: true };
}

export function prerequisite(line: KubectlCommand, verb: string, target: Target, note?: string): Step {
  return step(line, verb, target, { isMain: false, ...(note === undefined ? {} : { note }) });
}

/** Builds the steps for a single named object, or for each listed object if the command uses `--all` or a selector. */
export function forEachObject(
  line: KubectlCommand,
  target: Target,
  steps: (object: Target) => Step[],
): Step[] {
  if (target.name !== '') return steps(target);
  const { flags } = line;
  if (!['all', 'selector', 'field-selector'].some((flag) => flags.has(flag)))
    throw new UnclearRequest(`no name given for ${target.word}. Name an object, or use --all or -l`);
  return [
    prerequisite(line, 'list', target),
    ...steps({ ...target, name: ANY_NAME }).map((step) => ({ ...step, note: step.note ?? EACH_OBJECT_NOTE })),
  ];
}

export function collection(word: string, namespace?: string): Target {
  return { word, resource: findResource(word), name: '', ...(namespace === undefined ? {} : { namespace }) };
}

/** Finds the pod for `web`, `pod/web` or `deploy/web`, as kubectl does. */
export function resolvePod(line: KubectlCommand, word: string | undefined): { pod: Target; steps: Step[] } {
  if (word === undefined) throw new UnclearRequest('no pod given. Name one');
  const pods = collection('pods');
  const owner = word.includes('/') ? parseTypeAndName(word) : { ...pods, name: word };
  if (owner.resource.resource === 'pods') return { pod: owner, steps: [prerequisite(line, 'get', owner)] };
  return {
    pod: { ...pods, name: ANY_NAME },
    steps: [prerequisite(line, 'get', owner), prerequisite(line, 'list', pods)],
  };
}

/** Builds the requests for exec, attach or port-forward: a GET over WebSockets, or a POST in older kubectl versions. */
export function buildStreamSteps(line: KubectlCommand, pod: Target, subresource: string): Step[] {
  return [
    step(line, 'get', pod, { subresource, note: WEBSOCKET_NOTE }),
    step(line, 'create', pod, { subresource, note: SPDY_NOTE }),
  ];
}
