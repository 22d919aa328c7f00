import { readAcceptedGaps } from '../../analysis/lint/enforcement/acceptance.ts';
import { readObjects, listParseErrors } from '../../analysis/embedded/objects.ts';
import {
  applyJsonPatch,
  applyMergePatch,
  findNode,
  traceValue,
  UnsupportedPatchError,
  toPlainValue,
  type TracedValue,
} from '../../analysis/embedded/patches.ts';
import { isAuditPolicy } from '../../analysis/embedded/policies.ts';
import { at, getList, getString } from '../../api/json.ts';
import { K0RDENT_API_VERSION } from '../../api/names.ts';
import { readPolicySpec, type PolicyContent } from '../../policy/content.ts';
import type { Locate } from '../../policy/decode/value.ts';
import { printableLine } from '../output/terminal.ts';
import type { Input } from './files.ts';
import {
  KustomizationReader,
  readFluxPatches,
  resolvePath,
  type Kustomization,
  type Patch,
} from './kustomizations.ts';
import { findKnownKind } from './objects.ts';

const KIND = 'ClusterAuditPolicy';
/** Prevents infinite recursion when kustomizations include each other. */
const MAX_LAYERS = 500;

interface ResourceId {
  name: string;
  namespace: string;
}

/** A ClusterAuditPolicy as it passes through the layers of a kustomize overlay. */
interface Resource {
  /** Undefined if a patch has deleted the object. */
  object: TracedValue<Input> | undefined;
  id: ResourceId;
  /** The object's earlier names and namespaces. A patch can still target the object by the ones that it had in a base. */
  formerIds: readonly ResourceId[];
  patches: readonly Patch[];
  /** Explains why the result of the patches cannot be computed. */
  obstacle?: string;
}

/** A ClusterAuditPolicy with an overlay's patches applied. */
export interface PatchedPolicy extends ResourceId {
  kustomization: Input;
  /** The file that the positions in `content` refer to. */
  source: Input;
  content: PolicyContent;
}

export interface Overlays {
  /** The kustomizations and patch files, which must not be treated as policy files. */
  files: ReadonlySet<Input>;
  /** The patches from the input files that target a policy. */
  patches: readonly Patch[];
  policies: readonly PatchedPolicy[];
  /** A message for each patch whose result cannot be computed. */
  skipped: readonly string[];
}

/** Finds and applies the kustomize patches that target a policy. The patches come from the inputs, but their bases may be elsewhere. */
export async function readOverlays(inputs: readonly Input[]): Promise<Overlays> {
  const reader = new KustomizationReader(inputs);
  const kustomizations = await reader.findNearInputs();
  const given = new Set(inputs);
  const isRelevant = (patch: Patch) => given.has(patch.source) && isPolicyPatch(patch);
  const patches = kustomizations.flatMap((kustomization) => kustomization.patches.filter(isRelevant));
  const policies: PatchedPolicy[] = [];
  const obstacles = new Map<Patch, string | undefined>();
  const add = ({ object, id, obstacle }: Resource, applied: readonly Patch[], { source }: Kustomization) => {
    for (const patch of applied) obstacles.set(patch, obstacles.get(patch) ?? obstacle);
    if (applied.length > 0 && object !== undefined && obstacle === undefined)
      policies.push({ ...id, kustomization: source, ...readMergedPolicy(object) });
  };
  for (const kustomization of patches.length === 0 ? [] : kustomizations) {
    if (getString(kustomization.value, 'kind') === 'Component') continue;
    const build = { reader, layersLeft: MAX_LAYERS };
    for (const base of await buildResources(kustomization, build)) {
      const [result = base] = await transform([base], kustomization, { reader, layersLeft: MAX_LAYERS });
      add(result, result.patches.slice(base.patches.length).filter(isRelevant), kustomization);
    }
  }
  const skipped = kustomizations.flatMap((kustomization) =>
    kustomization.patches.filter(isRelevant).flatMap((patch) => {
      if (!obstacles.has(patch)) add(resolveWithoutBase(patch), [patch], kustomization);
      const obstacle = obstacles.get(patch);
      return obstacle === undefined || !mayChangeRules(patch) ? [] : [describeSkip(patch, obstacle)];
    }),
  );
  for (const patch of inputs.flatMap(readFluxPatches).filter(isPolicyPatch).filter(mayChangeRules))
    skipped.push(
      `${patch.source.name}: ${patch.path}: a Flux Kustomization patches a policy, and the result cannot be checked. Move the patch into a kustomization.yaml`,
    );
  const files = kustomizations.flatMap((kustomization) =>
    [kustomization, ...kustomization.patches].map(({ source }) => source),
  );
  return { files: new Set(files), patches, policies, skipped: [...new Set(skipped)] };
}

function describeSkip({ source, path }: Patch, obstacle: string): string {
  const title = [source.name, path].filter(Boolean).join(': ');
  return `${title}: a kustomize patch, and ${printableLine(obstacle)}. Check the output of "kubectl kustomize"`;
}

function isPolicyPatch({ object, target }: Patch): boolean {
  if (getString(object.value, 'kind') === KIND || isAuditPolicy(object.value)) return true;
  const kind = getString(target, 'kind');
  const matchesKind = kind === undefined ? undefined : matches(kind, KIND);
  if (matchesKind !== undefined) return matchesKind;
  return (
    Array.isArray(object.value) &&
    object.value.some((operation) => /^\/spec\/policy\b/.test(getString(operation, 'path') ?? ''))
  );
}

/** A patch of only labels, or of annotations that accept no gap, cannot make a policy fail. */
function mayChangeRules({ object }: Patch): boolean {
  const { value } = object;
  const isHarmless = Array.isArray(value)
    ? value.every((operation) =>
        /^\/metadata\/(?:labels|annotations)\b/.test(getString(operation, 'path') ?? ''),
      )
    : at(value, 'metadata') !== undefined && at(value, 'spec') === undefined;
  return !isHarmless || listParseErrors(object).length > 0 || JSON.stringify(value).includes('accepted-gaps');
}

/** A patch that contains rules can be checked without its base, because it replaces all the rules in the base. */
function resolveWithoutBase(patch: Patch): Resource {
  const { value } = patch.object;
  const resource = { object: undefined, id: readId(value), formerIds: [], patches: [] };
  return getList(value, 'spec', 'policy', 'rules').length > 0
    ? applyPatch(resource, patch)
    : { ...resource, obstacle: `no local ${KIND} matches it` };
}

interface BuildContext {
  reader: KustomizationReader;
  layersLeft: number;
}

function resolvePaths({ value, folder }: Kustomization, ...fields: string[]): string[] {
  const entries = fields.flatMap((field) => getList(value, field));
  return entries.filter((entry) => typeof entry === 'string').map((entry) => resolvePath(folder, entry));
}

/** Returns the policies that a kustomization includes, without applying that kustomization's patches. */
async function buildResources(kustomization: Kustomization, build: BuildContext): Promise<Resource[]> {
  const resources: Resource[] = [];
  for (const path of resolvePaths(kustomization, 'resources', 'bases')) {
    const source = await build.reader.readFile(path);
    const inner = source ? undefined : await build.reader.readFolder(path);
    if (source?.text.includes(KIND)) resources.push(...readResources(source));
    else if (inner && build.layersLeft-- > 0)
      resources.push(...(await transform(await buildResources(inner, build), inner, build)));
  }
  return resources;
}

function readResources(source: Input): Resource[] {
  return readObjects(source.text)
    .filter((object) => findKnownKind(object) === KIND)
    .map((object) => ({
      object: traceValue(source, object),
      id: readId(object.value),
      formerIds: [],
      patches: [],
      ...(listParseErrors(object).length > 0 && { obstacle: `${source.name} has YAML errors` }),
    }));
}

function readId(object: unknown): ResourceId {
  const [name = '', namespace = ''] = ['name', 'namespace'].map((field) =>
    getString(object, 'metadata', field),
  );
  return { name, namespace };
}

/** Applies a kustomization's components, patches and name transformations in the same order as kustomize. */
async function transform(
  bases: Resource[],
  kustomization: Kustomization,
  build: BuildContext,
): Promise<Resource[]> {
  const { value, patches } = kustomization;
  let resources = bases;
  for (const path of resolvePaths(kustomization, 'components')) {
    const component = await build.reader.readFolder(path);
    if (component && build.layersLeft-- > 0) resources = await transform(resources, component, build);
  }
  const apply = (resource: Resource, patch: Patch) =>
    resource.object !== undefined && targetsResource(patch, resource)
      ? applyPatch(resource, patch)
      : resource;
  const early = patches.filter(({ field }) => field !== 'patchesJson6902');
  const late = patches.filter(({ field }) => field === 'patchesJson6902');
  return resources.map((resource) => late.reduce(apply, rename(early.reduce(apply, resource), value)));
}

function rename(resource: Resource, kustomization: unknown): Resource {
  const { id, formerIds } = resource;
  const [prefix = '', suffix = '', namespace = id.namespace] = ['namePrefix', 'nameSuffix', 'namespace'].map(
    (field) => getString(kustomization, field),
  );
  return { ...resource, id: { name: prefix + id.name + suffix, namespace }, formerIds: [...formerIds, id] };
}

function targetsResource({ object, target }: Patch, { id, formerIds }: Resource): boolean {
  const ids = [...formerIds, id];
  const getNamespace = ({ namespace }: ResourceId) => namespace || 'default';
  if (target === undefined) {
    const own = readId(object.value);
    const isSame = (id: ResourceId) => id.name === own.name && getNamespace(id) === getNamespace(own);
    return findKnownKind(object) === KIND && ids.some(isSame);
  }
  const allows = (field: string, ...values: string[]) =>
    values.some((value) => matches(getString(target, field) ?? '', value) !== false);
  const [group = '', version = ''] = K0RDENT_API_VERSION.split('/');
  const [original = id] = formerIds;
  return (
    allows('kind', KIND) &&
    allows('group', group) &&
    allows('version', version) &&
    allows('name', original.name, id.name) &&
    allows('namespace', getNamespace(original), getNamespace(id))
  );
}

/**
 * Matches text against a patch target field, which is a regular expression. Evaluating an untrusted expression could hang, so only
 * literals, `a|b` and one `.*` per alternative are supported. Returns undefined for any other expression.
 */
function matches(pattern: string, text: string): boolean | undefined {
  const choices = (pattern || '.*')
    .replaceAll(/^\^?\(?|\)?\$?$/g, '')
    .split('|')
    .map((choice) => choice.split('.*'));
  if (choices.some((parts) => parts.length > 2 || /[^\w.-]/.test(parts.join('')))) return undefined;
  return choices.some(([head = '', tail]) =>
    tail === undefined ? text === head : text.startsWith(head) && text.slice(head.length).endsWith(tail),
  );
}

/** Whether a patch target uses a selector or a pattern that `matches` does not support. */
function isComplex(target: unknown): boolean {
  const hasSelector = ['labelSelector', 'annotationSelector'].some((field) => getString(target, field));
  const fields = ['group', 'version', 'kind', 'name', 'namespace'];
  return hasSelector || fields.some((field) => matches(getString(target, field) ?? '', '') === undefined);
}

function applyPatch(resource: Resource, patch: Patch): Resource {
  const result = { ...resource, patches: [...resource.patches, patch] };
  if (resource.obstacle !== undefined) return result;
  if (listParseErrors(patch.object).length > 0) return { ...result, obstacle: 'it has YAML errors' };
  if (isComplex(patch.target) && resource.object !== undefined)
    return isPolicyPatch(patch)
      ? { ...result, obstacle: 'its target has a selector or a complex pattern' }
      : resource;
  const change = traceValue(patch.source, patch.object);
  try {
    const base = resource.object;
    return {
      ...result,
      object: base && change.items ? applyJsonPatch(base, change) : applyMergePatch(base, change),
    };
  } catch (error) {
    if (!(error instanceof UnsupportedPatchError)) throw error;
    return { ...result, obstacle: error.message };
  }
}

/**
 * Reads a merged policy. All positions must refer to a single file, so choose one that contains an error. If there is none, choose the last
 * file that set the rules, because comments in that file can suppress findings.
 */
function readMergedPolicy(object: TracedValue<Input>): Pick<PatchedPolicy, 'source' | 'content'> {
  const manifest = toPlainValue(object);
  const rules = findNode(object, ['spec', 'policy', 'rules']);
  const read = (source: Input, fallback?: TracedValue<Input>): PolicyContent => {
    const locate: Locate = (path, part) => {
      const found = findNode(object, ['spec', ...path]);
      return (found.source === source ? found : fallback)?.locate(part);
    };
    return { ...readPolicySpec(at(manifest, 'spec'), locate), acceptedGaps: readAcceptedGaps(manifest) };
  };
  const content = read(rules.source, rules);
  if (content.accepted !== undefined) return { source: rules.source, content };
  const hasError = (source: Input) =>
    read(source).problems.some(({ severity, position }) => severity === 'error' && position !== undefined);
  const source = [...new Set(listSources(object))].find(hasError) ?? rules.source;
  return { source, content: read(source) };
}

function listSources({ source, fields, items }: TracedValue<Input>): Input[] {
  return [source, ...[...(fields?.values() ?? items ?? [])].flatMap(listSources)];
}
