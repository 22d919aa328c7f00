import type { RequestAttributes } from '../../policy/evaluate.ts';
import {
  isCollectionRequest,
  toHttpMethod,
  toRequestPath,
  parseRequest,
  urlTarget,
  type RequestTarget,
} from '../../policy/request-path.ts';
import { NO_USER, UNNAMED_USER, withImpliedGroups, type RequestUser } from '../request-space/accounts.ts';
import { RESOURCE_VERBS } from '../../policy/kubernetes-api.ts';
import { findResource } from '../../policy/resource-name.ts';
import { inferSubresource, inferVerbs, listSubresources } from '../../policy/suggest-verbs.ts';
import { formatList } from '../../text/format.ts';

/** A request as the user describes it in flags or in a test file. */
export interface RequestSpec {
  /** The user name. Defaults to a placeholder name that no rule mentions. */
  user?: string;
  groups?: readonly string[];
  /** Whether authentication failed, in which case the request has no user and no groups. */
  noUser?: boolean;
  verb?: string;
  resource?: string;
  subresource?: string;
  namespace?: string;
  name?: string;
  apiGroup?: string;
  apiVersion?: string;
  url?: string;
}

/** A parsed request, with notes that explain where it differs from what the user might expect. */
export interface DescribedRequest {
  request: RequestAttributes;
  notes: readonly string[];
}

/** A note about a request. If `missing` is set, each user interface appends a hint on how to supply that value. */
export interface RequestNote {
  message: string;
  missing?: 'user' | 'apiGroup';
}

const COMMAND_HINTS = {
  user: 'Name that user with --user',
  apiGroup: 'Specify another group with --api-group',
};

/** Appends the hint to a note. The default hints refer to CLI flags. */
export function formatNote({ message, missing }: RequestNote, hints = COMMAND_HINTS): string {
  return missing === undefined ? message : `${message}. ${hints[missing]}`;
}

/** Thrown if the description of a request is incomplete or contradictory. The message explains how to fix the description. */
export class UnclearRequest extends Error {
  override readonly name = 'UnclearRequest';
  /** Extra text for the message that mentions command-line flags. It is shown only by the CLI. */
  readonly commandHint: string;

  constructor(message: string, commandHint = '') {
    super(message);
    this.commandHint = commandHint;
  }
}

const RESOURCE_FIELDS = ['subresource', 'namespace', 'name', 'apiGroup', 'apiVersion'] as const;

/** @throws UnclearRequest if fields are missing or contradict each other */
export function toRequest(spec: RequestSpec): DescribedRequest {
  const user = toRequestUser(spec);
  const { target, notes } = spec.url === undefined ? fromResource(spec) : fromUrl(spec.url, spec);
  return { request: { ...user, ...target }, notes };
}

/** @throws UnclearRequest if `noUser` is combined with a user or groups */
export function toRequestUser({ user, groups = [], noUser = false }: RequestSpec): RequestUser {
  if (!noUser) return withImpliedGroups(user ?? UNNAMED_USER, groups);
  if (user !== undefined || groups.length > 0)
    throw new UnclearRequest('a request without a user has no name and no groups. Remove them');
  return NO_USER;
}

/** These verbs use the collection URL, which has no object name. A create request carries the name in its body. */
const NAMELESS_VERBS: readonly string[] = ['create', 'deletecollection'];

interface DescribedTarget {
  target: RequestTarget;
  notes: string[];
}

function fromResource(spec: RequestSpec): DescribedTarget {
  const { verb = '', resource = '', apiGroup, namespace = '' } = spec;
  if (resource === '') throw new UnclearRequest('no resource given. Specify a resource or a URL');
  if (verb === '') throw new UnclearRequest('no verb given. Name one, such as get or create');
  const found = findResource(resource, apiGroup);
  if (found.subresource !== '' && spec.subresource !== undefined && spec.subresource !== found.subresource)
    throw new UnclearRequest(
      `"${resource}" already has a subresource, so "${spec.subresource}" contradicts it`,
    );
  const subresource = spec.subresource ?? found.subresource;
  const isNameless = NAMELESS_VERBS.includes(verb) && subresource === '';
  const name = isNameless ? '' : (spec.name ?? '');
  const isNamespace =
    found.resource === 'namespaces' && found.group === '' && !isCollectionRequest(verb, subresource);
  const attributes = {
    verb,
    // A request for /api/v1/namespaces/NAME has NAME as its namespace.
    namespace: isNamespace ? name : found.isKnown && !found.isNamespaced ? '' : namespace,
    apiGroup: found.group,
    apiVersion: spec.apiVersion ?? found.version,
    resource: found.resource,
    subresource,
    name,
    isResourceRequest: true,
  };
  return {
    target: { ...attributes, path: toRequestPath(attributes) },
    notes: [
      ...noteInvalidVerb(verb, attributes.resource),
      ...(isNameless && (spec.name ?? '') !== ''
        ? [`the name "${spec.name ?? ''}" is ignored, because audit rules cannot see the name in a ${verb}`]
        : []),
      ...noteUnknownResource(found.isKnown, resource, found.group, apiGroup !== undefined).map((note) =>
        formatNote(note),
      ),
      ...(namespace !== '' && attributes.namespace !== namespace
        ? [`the namespace "${namespace}" is ignored, because ${found.resource} have none`]
        : []),
    ],
  };
}

/** Explains why an invalid verb such as `GET` or `exec` does not match any rule. */
function noteInvalidVerb(verb: string, resource: string): string[] {
  if (RESOURCE_VERBS.includes(verb)) return [];
  const own = listSubresources(verb, { level: 'None', resources: [{ resources: [resource] }] }).find(
    (each) => each.resource === resource,
  );
  const subresource = inferSubresource(verb) ?? (own && `${resource}/${own.subresource}`);
  const intended = inferVerbs(verb, {
    level: 'None',
    resources: [{ group: '*', resources: [subresource ?? '*'] }],
  });
  const verbs = formatList(intended.length > 0 ? intended : RESOURCE_VERBS, 'or');
  return [
    `no request for a resource has the verb "${verb}". Write ${verbs}${subresource === undefined ? '' : `, and the resource ${subresource}`}`,
  ];
}

export function noteUnknownResource(
  isKnown: boolean,
  word: string,
  group: string,
  isGroupGiven: boolean,
  isPluralGuessed = false,
): RequestNote[] {
  if (isKnown) return [];
  const where = group === '' ? 'the core group' : `the group "${group}"`;
  const message = `"${word}" is not a built-in resource. ${isPluralGuessed ? 'This plural is a guess' : 'It is used as written'}, in ${where}`;
  return [isGroupGiven || group !== '' ? { message } : { message, missing: 'apiGroup' }];
}

function fromUrl(url: string, spec: RequestSpec): DescribedTarget {
  const given = (['resource', ...RESOURCE_FIELDS] as const).find((field) => spec[field] !== undefined);
  if (given !== undefined)
    throw new UnclearRequest(`a request for a URL has no ${given}. Remove one of them`);
  if (!url.startsWith('/')) throw new UnclearRequest(`the URL "${url}" is not a path such as /healthz`);
  const { verb = 'get' } = spec;
  const target = parseRequest(toHttpMethod(verb), url);
  if (!target.isResourceRequest) return { target: urlTarget(verb, target.path), notes: [] };
  return {
    target,
    notes: [
      `${target.path} is the URL of a resource, so audit rules see the verb ${target.verb} on "${target.resource}"`,
    ],
  };
}
