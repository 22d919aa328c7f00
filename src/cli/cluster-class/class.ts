import { at, getList, getString } from '../../api/json.ts';
import { ANNOTATION_CONTENT } from '../../api/names.ts';
import { UsageError } from '../io.ts';
import { LAYOUTS, type Layout } from './layouts.ts';
import { readInnerCondition } from './templates.ts';

/** A ClusterClass with its control-plane template. */
export interface ClusterClass {
  name: string;
  reference: TemplateReference;
  template: unknown;
  patches: readonly Patch[];
}

export interface TemplateReference {
  apiVersion: string;
  kind: string;
  name: string;
  layout: Layout;
}

export interface Patch {
  name: string;
  /** True if the patch reads the operator's annotation. */
  isOurs: boolean;
  /** The Go template that can turn the patch off for a Cluster that has a policy, or "". */
  condition: string;
  /** True for a Runtime Extension, whose operations are unknown. */
  isExternal: boolean;
  /** The operations on the control-plane template. */
  operations: readonly Operation[];
}

export interface Operation {
  op: string;
  path: string;
  value?: unknown;
  valueFrom?: unknown;
}

/** @throws UsageError if the control plane is not supported */
export function readTemplateReference(raw: unknown): TemplateReference {
  const controlPlane = at(raw, 'spec', 'controlPlane');
  const reference = at(controlPlane, 'templateRef') ?? at(controlPlane, 'ref');
  const [apiVersion = '', kind = '', name = ''] = ['apiVersion', 'kind', 'name'].map((key) =>
    getString(reference, key),
  );
  const subject = `ClusterClass "${getString(raw, 'metadata', 'name') ?? ''}"`;
  const layout = LAYOUTS.get(kind) ?? LAYOUTS.get(`${kind} ${apiVersion.split('/')[1] ?? ''}`);
  if (layout === undefined)
    throw new UsageError(
      `${subject}: the control plane "${kind}" is not supported. Use ${[...LAYOUTS.keys()].join(' or ')}.`,
    );
  return { apiVersion, kind, name, layout };
}

export function readClusterClass(raw: unknown, template: unknown): ClusterClass {
  const reference = readTemplateReference(raw);
  const patches = getList(raw, 'spec', 'patches').map((patch) => readPatch(patch, reference));
  return { name: getString(raw, 'metadata', 'name') ?? '', reference, template, patches };
}

export function readPatch(raw: unknown, { apiVersion, kind }: TemplateReference): Patch {
  const enabledIf = getString(raw, 'enabledIf') ?? '';
  const isOurs = enabledIf.includes(ANNOTATION_CONTENT);
  const operations = getList(raw, 'definitions')
    .filter(
      (each) => at(each, 'selector', 'kind') === kind && at(each, 'selector', 'apiVersion') === apiVersion,
    )
    .flatMap((definition) => getList(definition, 'jsonPatches'))
    .map((each) => ({
      op: getString(each, 'op') ?? '',
      path: getString(each, 'path') ?? '',
      value: at(each, 'value'),
      valueFrom: at(each, 'valueFrom'),
    }));
  return {
    name: getString(raw, 'name') ?? '',
    isOurs,
    condition: isOurs ? readInnerCondition(enabledIf) : enabledIf.trim(),
    isExternal:
      (at(raw, 'external', 'generatePatchesExtension') ?? at(raw, 'external', 'generateExtension')) !==
      undefined,
    operations,
  };
}
