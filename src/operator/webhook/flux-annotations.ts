import { at, getList, getShortString, getString } from '../../api/json.ts';
import * as names from '../../api/names.ts';
import { getAnnotation, getLabel, readObjectMeta } from '../plan/objects/object-meta.ts';

const FLUX_GROUP = 'kustomize.toolkit.fluxcd.io';
const FLUX_MANAGER = 'kustomize-controller';

/**
 * Warns about annotations that Flux's next sync will undo. kustomize-controller restores the values from Git, and removes the fields of
 * every manager whose name starts with `kubectl`:
 * https://github.com/fluxcd/kustomize-controller/blob/v1.9.0/internal/controller/kustomization_controller.go#L894
 * @param fieldManager the manager that sends the request
 */
export function warnAboutFlux(
  object: unknown,
  oldObject: unknown,
  fieldManager: string | undefined,
): string[] {
  const [mode = 'override', reconcile] = ['ssa', 'reconcile'].map((name) =>
    (
      getAnnotation(object, `${FLUX_GROUP}/${name}`) ?? getLabel(object, `${FLUX_GROUP}/${name}`)
    )?.toLowerCase(),
  );
  const isSynced =
    getLabel(object, `${FLUX_GROUP}/name`) !== undefined &&
    reconcile !== 'disabled' &&
    !['ignore', 'ifnotpresent'].includes(mode);
  if (!isSynced || fieldManager === FLUX_MANAGER || fieldManager === names.FIELD_MANAGER) return [];
  const subject = `${getShortString(object, 'kind') ?? ''} "${getShortString(object, 'metadata', 'name') ?? ''}"`;
  return names.USER_ANNOTATIONS.flatMap((name) => {
    const isChanged = getAnnotation(object, name) !== getAnnotation(oldObject, name);
    if (isChanged && listManagers(oldObject, name).includes(FLUX_MANAGER))
      return `${subject}: Flux will restore annotation ${name} at its next sync. Change it in Git.`;
    const managers = listManagers(object, name);
    if (
      // KCM's updates have no field manager. A user who repeats a command with one is warned again.
      (!isChanged && fieldManager === undefined) ||
      mode === 'merge' ||
      managers.length === 0 ||
      !managers.every((manager) => manager.startsWith('kubectl'))
    )
      return [];
    const command = formatLastingCommand(object, name);
    return `${subject}: Flux will remove annotation ${name} at its next sync. Set it in Git${command === undefined ? '.' : `, or run: ${command}`}`;
  });
}

function listManagers(object: unknown, annotation: string): string[] {
  return getList(object, 'metadata', 'managedFields')
    .filter((entry) => at(entry, 'fieldsV1', 'f:metadata', 'f:annotations', `f:${annotation}`) !== undefined)
    .map((entry) => getString(entry, 'manager') ?? '');
}

/**
 * Only a server-side apply adds a manager to an unchanged value, and removing the annotation first would briefly lift a hold. Each
 * annotation has its own manager, because an apply removes the manager's other fields. Returns undefined if the text is unsafe in a shell.
 */
function formatLastingCommand(object: unknown, annotation: string): string | undefined {
  const { name, namespace } = readObjectMeta(object);
  const kind = getString(object, 'kind') ?? '';
  const value = getString(object, 'metadata', 'annotations', annotation) ?? '';
  if (![kind, name, namespace, value].every((text) => /^[\w.+ :;,/–-]{0,253}$/.test(text))) return undefined;
  const metadata = { namespace, name, annotations: { [annotation]: value } };
  const manifest = JSON.stringify({ apiVersion: names.K0RDENT_API_VERSION, kind, metadata });
  return `echo '${manifest}' | kubectl apply --server-side --field-manager=${annotation} -f -`;
}
