import { asArray, asRecord, asString, dig } from './json.ts';

/** A single RBAC permission: one verb on one resource, optionally restricted to one object name. */
export interface Permission {
  verb: string;
  /** API group; empty for core. */
  group: string;
  /** The resource with its subresource: `clusterdeployments/status`. */
  resource: string;
  /** The name of the only object to which the permission applies. */
  name?: string;
}

/** A request that a user has made, according to the API server's audit log. */
export interface MadeRequest extends Permission {
  code: number;
  message: string;
}

/** Returns every individual permission that the bindings among these objects grant to one subject. */
export function listGrants(account: string, objects: readonly Record<string, unknown>[]): Permission[] {
  const bound = objects
    .filter(({ subjects }) => Array.isArray(subjects) && subjects.some((one) => dig(one, 'name') === account))
    .map(({ roleRef }) => `${String(dig(roleRef, 'kind'))}/${String(dig(roleRef, 'name'))}`);
  return objects
    .filter(({ kind, metadata }) => bound.includes(`${String(kind)}/${String(dig(metadata, 'name'))}`))
    .flatMap(({ rules }) => asArray(rules, 'rules'))
    .flatMap((rule) => {
      const list = (field: string): string[] =>
        asArray(dig(rule, field) ?? [], field).map((value) => asString(value, field));
      const names: (string | undefined)[] = list('resourceNames');
      return list('apiGroups').flatMap((group) =>
        list('resources').flatMap((resource) =>
          list('verbs').flatMap((verb) =>
            (names.length === 0 ? [undefined] : names).map((name) => ({
              verb,
              group,
              resource,
              ...(name === undefined ? {} : { name }),
            })),
          ),
        ),
      );
    });
}

/** Returns the permissions that no request has used, each as a line. */
export function findUnused(permissions: readonly Permission[], requests: readonly MadeRequest[]): string[] {
  return permissions
    .filter(
      (permission) =>
        !requests.some(
          ({ verb, group, resource, name }) =>
            verb === permission.verb &&
            group === permission.group &&
            resource === permission.resource &&
            (permission.name === undefined || name === permission.name),
        ),
    )
    .map(describePermission);
}

export function describePermission({ verb, group, resource, name }: Permission): string {
  return `${verb} ${resource}${group === '' ? '' : `.${group}`}${name === undefined ? '' : ` ${name}`}`;
}

/** Returns the resource requests that a program made as one user, from a Metadata-level audit log. */
export function parseRequests(auditLog: string, user: string, userAgent: string): MadeRequest[] {
  return auditLog
    .split('\n')
    .slice(0, -1)
    .map((line) => asRecord(JSON.parse(line), 'audit event'))
    .filter(
      (event) =>
        dig(event, 'user', 'username') === user &&
        typeof event.userAgent === 'string' &&
        event.userAgent.startsWith(userAgent) &&
        event.objectRef !== undefined,
    )
    .map(({ verb, objectRef, responseStatus }) => {
      const text = (field: string, of: unknown = objectRef) => {
        const found = dig(of, field);
        return typeof found === 'string' ? found : '';
      };
      const subresource = text('subresource');
      const name = text('name');
      return {
        verb: asString(verb, 'verb'),
        group: text('apiGroup'),
        resource: subresource === '' ? text('resource') : `${text('resource')}/${subresource}`,
        ...(name === '' ? {} : { name }),
        code: Number(dig(responseStatus, 'code')),
        message: text('message', responseStatus),
      };
    });
}
