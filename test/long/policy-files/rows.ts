/** A policy file that the validator rejects, and how kube-apiserver reacts to it. */
export interface Row {
  what: string;
  file: string;
  /** Text that kube-apiserver logs before it exits. */
  says?: string;
  /**
   * Set if kube-apiserver starts with the file but misinterprets it. `meant` is the level that the author intended for the administrator's
   * GET of a ConfigMap, and `gets` is the actual level.
   */
  readOtherwise?: { meant: string; gets: string };
}

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const rules = (...lines: string[]) => `${HEAD}rules:\n${lines.map((line) => `${line}\n`).join('')}`;

/** Files that make kube-apiserver exit. */
const ENDS: readonly Row[] = [
  { what: 'no rules', file: `${HEAD}rules: []\n`, says: 'loaded illegal policy with 0 rules' },
  { what: 'rules missing', file: HEAD, says: 'loaded illegal policy with 0 rules' },
  { what: '"Rules" instead of "rules"', file: `${HEAD}Rules:\n- level: Metadata\n`, says: '0 rules' },
  { what: 'an unknown level', file: rules('- level: Metdt'), says: 'rules[0].level' },
  { what: 'no level', file: rules('- users: [a]'), says: 'rules[0].level' },
  {
    what: 'an unknown stage',
    file: `${HEAD}omitStages: [Received]\nrules: [{level: None}]\n`,
    says: 'omitStages',
  },
  {
    what: 'a URL without a slash',
    file: rules('- {level: None, nonResourceURLs: [healthz]}'),
    says: '"healthz"',
  },
  {
    what: 'a wildcard in the middle of a URL',
    file: rules('- {level: None, nonResourceURLs: ["/a*b"]}'),
    says: '"/a*b"',
  },
  {
    what: 'URLs combined with namespaces',
    file: rules('- {level: None, nonResourceURLs: [/x], namespaces: [a]}'),
    says: 'nonResourceURLs',
  },
  {
    what: 'a version instead of a group',
    file: rules('- level: None', '  resources: [{group: apps/v1}]'),
    says: 'resources.group',
  },
  {
    what: 'resource names without resources',
    file: rules('- level: None', '  resources: [{resourceNames: [a]}]'),
    says: 'resourceNames',
  },
  { what: 'a string instead of a list', file: rules('- {level: None, users: admin}'), says: 'users' },
  {
    what: 'a YAML 1.1 boolean instead of a string',
    file: rules('- {level: None, users: [yes]}'),
    says: 'bool',
  },
  { what: 'a number instead of a string', file: rules('- {level: None, users: [1]}'), says: 'number' },
  {
    what: 'a placeholder',
    file: rules('- level: Metadata', '  resources: ${known_apis}'),
    says: 'resources',
  },
  { what: 'an empty apiVersion', file: 'apiVersion:\nkind: Policy\nrules: [{level: None}]\n' },
  {
    what: 'an obsolete apiVersion',
    file: 'apiVersion: audit.k8s.io/v1beta1\nkind: Policy\nrules: [{level: None}]\n',
    says: 'v1beta1',
  },
  {
    what: 'another kind',
    file: 'apiVersion: audit.k8s.io/v1\nkind: Event\nlevel: None\n',
  },
  { what: 'flow-style YAML', file: '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None}]}\n' },
  { what: 'tab indentation', file: rules('- level: None', '\tusers: [a]') },
  { what: 'an unknown alias', file: rules('- level: None', '  users: *a') },
  { what: 'an empty file', file: '' },
  { what: 'an empty first document', file: `---\n---\n${rules('- level: Metadata')}` },
];

/** Files that kube-apiserver starts with by falling back to its lenient decoder. It then logs differently from what the author intended. */
const READ_OTHERWISE: readonly Row[] = [
  {
    what: '"user" instead of "users"',
    file: rules('- {level: None, user: [nobody]}', '- level: Metadata'),
    readOtherwise: { meant: 'Metadata', gets: 'None' },
  },
  {
    what: '"verb" instead of "verbs"',
    file: rules('- {level: Request, verb: [delete]}', '- level: Metadata'),
    readOtherwise: { meant: 'Metadata', gets: 'Request' },
  },
  {
    what: '"Resources" instead of "resources"',
    file: rules('- {level: None, Resources: [{group: apps}]}', '- level: Metadata'),
    readOtherwise: { meant: 'Metadata', gets: 'None' },
  },
  {
    what: 'a rule field at the top level',
    file: `${HEAD}users: [nobody]\nrules: [{level: Metadata}]\n`,
    readOtherwise: { meant: 'None', gets: 'Metadata' },
  },
  {
    what: 'a duplicate field',
    file: rules('- level: Request', '  level: Metadata'),
    readOtherwise: { meant: 'Request', gets: 'Metadata' },
  },
  {
    what: 'a second document',
    file: `${rules('- level: Metadata')}---\n${rules('- level: Request')}`,
    readOtherwise: { meant: 'Request', gets: 'Metadata' },
  },
];

export const ROWS: readonly Row[] = [...ENDS, ...READ_OTHERWISE];
