import {
  ANY_NAME,
  type KubectlCommand,
  type Step,
  type Target,
  prerequisite,
  collection,
  forEachObject,
  resolvePod,
  step,
  buildStreamSteps,
  parseTargets,
  toUrlStep,
} from './kubectl-steps.ts';
import { parseSelectedName } from '../../policy/request-path.ts';
import { UnclearRequest } from './request-spec.ts';
import { findResource } from '../../policy/resource-name.ts';

type Command = (line: KubectlCommand) => Step[];

/** The requests that each kubectl 1.36 command sends, in order. Discovery (cached for hours) and some `describe` requests are omitted. */
export const COMMANDS: Readonly<Record<string, Command>> = {
  get,
  describe,
  create,
  apply,
  // `kubectl diff` sends the same requests as apply, but with dryRun=All.
  diff: (line) => listTargets(line).flatMap((object) => getAndApply(line, object)),
  replace,
  delete: deleteObjects,
  edit: (line) => forEachTarget(line, (object) => getAndPatch(line, object)),
  patch: (line) => forEachTarget(line, (object) => getAndPatch(line, object)),
  label: changeMetadata,
  annotate: changeMetadata,
  taint: changeMetadata,
  set: (line) => changeMetadata({ ...line, args: line.args.slice(1) }),
  scale,
  autoscale: (line) =>
    forEachTarget(line, (object) => [
      prerequisite(line, 'get', object),
      step(line, 'create', collection('hpa')),
    ]),
  expose: (line) =>
    forEachTarget(line, (object) => [
      prerequisite(line, 'get', object),
      step(line, 'create', collection('services')),
    ]),
  run,
  events: (line) => [step(line, isFlagSet(line, 'watch') ? 'watch' : 'list', collection('events'))],
  exec: (line) => openStream(line, line.args[0], 'exec'),
  attach: (line) => openStream(line, line.args[0], 'attach'),
  'port-forward': (line) => openStream(line, line.args[0], 'portforward'),
  cp: copy,
  logs,
  debug,
  auth,
  rollout,
  cordon: (line) => forEachNode(line, (node) => getAndPatch(line, node)),
  uncordon: (line) => forEachNode(line, (node) => getAndPatch(line, node)),
  drain,
  top,
  wait: (line) => forEachTarget(line, (object) => waitForObject(line, object)),
  certificate: (line) => {
    const csr = collection('csr');
    return line.args
      .slice(1)
      .flatMap((name) => [
        prerequisite(line, 'get', { ...csr, name }),
        step(line, 'update', { ...csr, name }, { subresource: 'approval' }),
      ]);
  },
  version: () => [toUrlStep('get', '/version')],
  'api-resources': () => [toUrlStep('get', '/api'), toUrlStep('get', '/apis')],
  'api-versions': () => [toUrlStep('get', '/api'), toUrlStep('get', '/apis')],
  explain: () => [toUrlStep('get', '/openapi/v3')],
  'cluster-info': (line) =>
    line.args[0] === 'dump' ? dump(line) : [step(line, 'list', collection('services', 'kube-system'))],
};

/** The kubectl commands that do not send any API requests themselves. */
export const COMMANDS_WITHOUT_REQUESTS: readonly string[] = [
  'config',
  'completion',
  'plugin',
  'kustomize',
  'options',
  'help',
  'proxy',
  'kuberc',
];

function listTargets(line: KubectlCommand): Target[] {
  return parseTargets(line, line.objects, line.apiGroup, line.policies).map((target) => {
    const subresource = line.flags.get('subresource')?.at(-1);
    return subresource === undefined ? target : { ...target, resource: { ...target.resource, subresource } };
  });
}

function forEachTarget(line: KubectlCommand, steps: (object: Target) => Step[]): Step[] {
  return listTargets(line).flatMap((target) => forEachObject(line, target, steps));
}

function isFlagSet({ flags }: KubectlCommand, flag: string): boolean {
  return flags.has(flag) && flags.get(flag)?.at(-1) !== 'false';
}

function buildRawSteps({ flags }: KubectlCommand, method: string): Step[] | undefined {
  const url = flags.get('raw')?.at(-1);
  if (url === undefined) return undefined;
  if (!url.startsWith('/')) throw new UnclearRequest(`--raw needs a path such as /healthz, not "${url}"`);
  return [toUrlStep(method, url)];
}

function get(line: KubectlCommand): Step[] {
  const url = buildRawSteps(line, 'get');
  if (url !== undefined) return url;
  const isWatch = isFlagSet(line, 'watch') || isFlagSet(line, 'watch-only');
  const selected = parseSelectedName(line.flags.get('field-selector')?.at(-1) ?? '');
  return listTargets(line).flatMap((target) => {
    const isCollection = target.name === '';
    // As in kube-apiserver, a field selector that selects a single name sets the request's name attribute.
    const request = isCollection ? withName(step(line, 'list', target), selected) : step(line, 'get', target);
    const watched = withName(step(line, 'watch', target), isCollection ? selected : target.name);
    return isWatch ? [request, watched] : [request];
  });
}

function withName(object: Step, name: string): Step {
  return { ...object, target: { ...object.target, name } };
}

function describe(line: KubectlCommand): Step[] {
  const events = (namespace: string): Step =>
    prerequisite(line, 'list', collection('events', namespace), 'its events');
  return listTargets(line).flatMap((target) => {
    const object = step(line, 'get', target.name === '' ? { ...target, name: ANY_NAME } : target);
    return target.name === ''
      ? [
          step(line, 'list', target),
          { ...object, note: 'for each listed object' },
          events(object.target.namespace),
        ]
      : [object, events(object.target.namespace)];
  });
}

/** Handles `create -f` and `create TYPE NAME`. Some types have a subtype before the name. */
function create(line: KubectlCommand): Step[] {
  const url = buildRawSteps(line, 'post');
  if (url !== undefined) return url;
  if (line.flags.has('filename')) return listTargets(line).map((target) => step(line, 'create', target));
  const [type, ...names] = line.args;
  if (type === undefined) throw new UnclearRequest('nothing to create. Specify a type, or use -f FILE');
  if (type === 'token') {
    const account = { ...collection('serviceaccounts'), name: names[0] ?? ANY_NAME };
    return [step(line, 'create', account, { subresource: 'token' })];
  }
  const word = type === 'quota' ? 'resourcequotas' : type;
  return [step(line, 'create', { ...collection(word), resource: findResource(word, line.apiGroup) })];
}

function apply(line: KubectlCommand): Step[] {
  const [what, ...args] = line.args;
  const named = { ...line, args };
  if (what === 'view-last-applied')
    return listTargets(named).map((object) => step(line, object.name === '' ? 'list' : 'get', object));
  if (what === 'edit-last-applied' || what === 'set-last-applied')
    return forEachTarget(named, (object) => getAndPatch(line, object));
  return listTargets(line).flatMap((object) => {
    if (isFlagSet(line, 'server-side')) return [step(line, 'patch', object)];
    return getAndApply(line, object);
  });
}

function getAndApply(line: KubectlCommand, object: Target): Step[] {
  return [
    prerequisite(line, 'get', object),
    step(line, 'create', object, { note: 'if the object does not exist' }),
    step(line, 'patch', object, { note: 'if the object exists and differs' }),
  ];
}

function run(line: KubectlCommand): Step[] {
  const pod = { ...collection('pods'), name: line.args[0] ?? ANY_NAME };
  return [
    step(line, 'create', pod),
    ...(isFlagSet(line, 'expose') ? [step(line, 'create', collection('services'))] : []),
    ...(isAttached(line) ? buildStreamSteps(line, pod, 'attach') : []),
    ...(isFlagSet(line, 'rm') ? [step(line, 'delete', pod, { note: 'when it ends' })] : []),
  ];
}

/** Whether `run` or `debug` attaches to the container that it starts. */
function isAttached(line: KubectlCommand): boolean {
  return isFlagSet(line, line.flags.has('attach') ? 'attach' : 'stdin');
}

const DUMPED_RESOURCES = ['events', 'rc', 'services', 'daemonsets', 'deployments', 'replicasets', 'pods'];

/** Handles `cluster-info dump`, which reads the logs of all pods. */
function dump(line: KubectlCommand): Step[] {
  const [namespaces = 'kube-system,default'] = line.flags.get('namespaces') ?? [];
  return [
    step(line, 'list', collection('nodes')),
    ...namespaces.split(',').flatMap((namespace) => {
      const eachPod = { ...collection('pods', namespace), name: ANY_NAME };
      return [
        ...DUMPED_RESOURCES.map((word) => step(line, 'list', collection(word, namespace))),
        step(line, 'get', eachPod, { subresource: 'log', note: 'for each listed pod' }),
      ];
    }),
  ];
}

function replace(line: KubectlCommand): Step[] {
  const url = buildRawSteps(line, 'put');
  if (url !== undefined) return url;
  return listTargets(line).flatMap((object) => [
    prerequisite(line, 'get', object),
    step(line, 'update', object),
  ]);
}

function deleteObjects(line: KubectlCommand): Step[] {
  const url = buildRawSteps(line, 'delete');
  if (url !== undefined) return url;
  const waits = line.flags.get('wait')?.at(-1) !== 'false';
  const note = 'while kubectl waits for the deletion';
  return forEachTarget(line, (object) => [
    step(line, 'delete', object),
    ...(waits ? ['get', 'list', 'watch'].map((verb) => prerequisite(line, verb, object, note)) : []),
  ]);
}

function getAndPatch(line: KubectlCommand, object: Target): Step[] {
  return [...readObject(line, object), step(line, 'patch', object)];
}

/** Fetches the object, unless it has already been returned by a list request. */
function readObject(line: KubectlCommand, object: Target): Step[] {
  return object.name === ANY_NAME ? [] : [prerequisite(line, 'get', object)];
}

/** Waits for a condition. Since kubectl 1.35 the watch returns existing objects; older versions list them first. */
function waitForObject(line: KubectlCommand, object: Target): Step[] {
  return [
    step(line, 'get', object),
    prerequisite(line, 'list', object, 'older kubectl'),
    step(line, 'watch', object),
  ];
}

/** Handles label, annotate and similar commands, skipping arguments of the form `key=value`, `key-` and `key=value:Effect`. */
function changeMetadata(line: KubectlCommand): Step[] {
  const args = line.args.filter((arg) => !/[=]|[^/]-$/.test(arg));
  const named = { ...line, args };
  if (isFlagSet(line, 'list'))
    return listTargets(named).map((object) => step(line, object.name === '' ? 'list' : 'get', object));
  return forEachTarget(named, (object) => getAndPatch(line, object));
}

function scale(line: KubectlCommand): Step[] {
  const isConditional = line.flags.has('current-replicas') || line.flags.has('resource-version');
  const subresource = 'scale';
  return forEachTarget(line, (object) => [
    ...readObject(line, object),
    ...(isConditional
      ? [
          step(line, 'get', object, { subresource, isMain: false }),
          step(line, 'update', object, { subresource }),
        ]
      : [step(line, 'patch', object, { subresource })]),
  ]);
}

function openStream(line: KubectlCommand, word: string | undefined, subresource: string): Step[] {
  const { pod, steps } = resolvePod(line, word);
  return [...steps, ...buildStreamSteps(line, pod, subresource)];
}

/** Handles `cp FILE NAMESPACE/POD:FILE` and the reverse direction. kubectl copies files by running tar through exec. */
function copy(line: KubectlCommand): Step[] {
  const remote = line.args.find((arg) => arg.includes(':'))?.split(':')[0];
  if (remote === undefined)
    throw new UnclearRequest('kubectl cp needs a file in a pod. Write POD:FILE or NAMESPACE/POD:FILE');
  const slash = remote.indexOf('/');
  const namespace = slash < 0 ? undefined : remote.slice(0, slash);
  const pod = { ...collection('pods', namespace), name: remote.slice(slash + 1) };
  return [prerequisite(line, 'get', pod), ...buildStreamSteps(line, pod, 'exec')];
}

function logs(line: KubectlCommand): Step[] {
  const subresource = 'log';
  const [word] = line.args;
  if (word === undefined && line.flags.has('selector')) {
    const pods = collection('pods');
    return [
      prerequisite(line, 'list', pods),
      step(line, 'get', { ...pods, name: ANY_NAME }, { subresource, note: 'for each listed pod' }),
    ];
  }
  const { pod, steps } = resolvePod(line, word);
  return [...steps, step(line, 'get', pod, { subresource })];
}

function debug(line: KubectlCommand): Step[] {
  const [word] = line.args;
  const createsPod = line.flags.has('copy-to') || /^(?:nodes?|no)\//.test(word ?? '');
  const { pod, steps } = resolvePod(line, word);
  const mutation = createsPod
    ? step(line, 'create', collection('pods'))
    : step(line, 'patch', pod, { subresource: 'ephemeralcontainers' });
  const attached = createsPod ? { ...pod, ...collection('pods'), name: ANY_NAME } : pod;
  return [
    ...(createsPod ? steps.slice(0, 1) : steps),
    mutation,
    ...(isAttached(line) ? buildStreamSteps(line, attached, 'attach') : []),
  ];
}

function auth(line: KubectlCommand): Step[] {
  const [what] = line.args;
  if (what === 'whoami') return [step(line, 'create', collection('selfsubjectreviews'))];
  if (what === 'can-i')
    return [
      step(
        line,
        'create',
        collection(isFlagSet(line, 'list') ? 'selfsubjectrulesreviews' : 'selfsubjectaccessreviews'),
      ),
    ];
  if (what === 'reconcile') return reconcileRbac(line);
  throw new UnclearRequest(`unknown command: kubectl auth ${what ?? ''}. Use can-i, reconcile or whoami`);
}

/** Handles `auth reconcile`, which only processes roles and role bindings. */
function reconcileRbac(line: KubectlCommand): Step[] {
  if (!line.flags.has('filename') && !line.flags.has('kustomize'))
    throw new UnclearRequest('kubectl auth reconcile needs the roles and bindings. Pass them with -f FILE');
  const objects = listTargets(line).filter(({ resource }) => resource.group === 'rbac.authorization.k8s.io');
  return objects.flatMap((object) => {
    const readObject = prerequisite(line, 'get', object);
    const namespace = { ...collection('namespaces'), name: readObject.target.namespace };
    const isBinding = object.resource.resource.endsWith('bindings');
    const ensuresNamespace = object.resource.isNamespaced && line.flags.get('dry-run')?.at(-1) !== 'client';
    return [
      readObject,
      // A binding's roleRef is immutable, so kubectl deletes the binding in order to change it.
      ...(isBinding
        ? [step(line, 'delete', object, { note: 'if the binding references another role' })]
        : []),
      ...(ensuresNamespace
        ? [
            prerequisite(line, 'get', namespace, 'before the object is created'),
            prerequisite(line, 'create', collection('namespaces'), 'if the namespace does not exist'),
          ]
        : []),
      step(line, 'create', object, { note: 'if the object does not exist, or was just deleted' }),
      step(line, 'update', object, { note: 'if the object exists and differs' }),
    ];
  });
}

function rollout(line: KubectlCommand): Step[] {
  const [what = '', ...args] = line.args;
  const named = { ...line, args };
  switch (what) {
    case 'restart':
    case 'pause':
    case 'resume':
      return forEachTarget(named, (object) => getAndPatch(line, object));
    case 'status':
      return forEachTarget(named, (object) => waitForObject(line, object));
    case 'history':
      return forEachTarget(named, (object) => [
        step(line, 'get', object),
        prerequisite(line, 'list', getRevisionResource(object)),
      ]);
    case 'undo':
      return forEachTarget(named, (object) => [
        prerequisite(line, 'get', object),
        prerequisite(line, 'list', getRevisionResource(object)),
        step(line, 'patch', object),
      ]);
    default:
      throw new UnclearRequest(`unknown command: kubectl rollout ${what}`);
  }
}

/** Returns the resource that stores a workload's revision history. */
function getRevisionResource({ resource }: Target): Target {
  return collection(resource.resource === 'deployments' ? 'replicasets' : 'controllerrevisions');
}

function forEachNode(line: KubectlCommand, steps: (node: Target) => Step[]): Step[] {
  const nodes = collection('nodes');
  const names = line.args.map((arg) => arg.replace(/^(?:nodes?|no)\//, ''));
  return (names.length === 0 ? [''] : names).flatMap((name) =>
    forEachObject(line, { ...nodes, name }, steps),
  );
}

function drain(line: KubectlCommand): Step[] {
  const pods = collection('pods');
  const eachPod = { ...pods, name: ANY_NAME };
  const note = 'for each pod on the node';
  return forEachNode(line, (node) => [
    ...getAndPatch(line, node),
    prerequisite({ ...line, flags: new Map([['all-namespaces', ['true']]]) }, 'list', pods),
    isFlagSet(line, 'disable-eviction')
      ? step(line, 'delete', eachPod, { note })
      : step(line, 'create', eachPod, { subresource: 'eviction', note }),
    prerequisite(line, 'get', eachPod, 'while kubectl waits for the deletion'),
  ]);
}

function top(line: KubectlCommand): Step[] {
  const [word = '', name = ''] = line.args;
  const plain = findResource(word).resource;
  if (plain !== 'pods' && plain !== 'nodes') throw new UnclearRequest('kubectl top needs pods or nodes');
  const metrics = { word, resource: findResource(plain, 'metrics.k8s.io'), name };
  const verb = name === '' ? 'list' : 'get';
  return [
    step(line, verb, metrics),
    ...(plain === 'nodes' ? [prerequisite(line, verb, { ...collection(plain), name })] : []),
  ];
}
