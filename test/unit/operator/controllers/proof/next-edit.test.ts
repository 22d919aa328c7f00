// A commit that updates no production cluster can still take the canary wave from a policy.
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS, type Resource } from '../../../../../src/api/kinds.ts';
import { diffInputs } from '../../../../../src/cli/commands/diff/fleet.ts';
import { getApiVersion } from '../../../../../src/framework/kube/resources.ts';
import { DEFAULT_SETTINGS } from '../../../../../src/operator/plan/defaults.ts';
import { connect } from '../../../../model/status.ts';
import { Site } from './site.ts';

const build = (kind: Resource, namespace: string, name: string, annotations: object, spec: object) => ({
  apiVersion: getApiVersion(kind),
  kind: kind.kind,
  metadata: { namespace, name, annotations },
  spec,
});
const policy = (namespace: string, name = 'p', rules = 'first') =>
  build(
    CLUSTER_AUDIT_POLICIES,
    namespace,
    name,
    { 'auditpolicy.dev/canary-wave': '-1' },
    { policy: { rules: [{ level: 'Metadata', users: [rules] }] } },
  );
const cluster = (namespace: string, name: string, wave: string, auditPolicy = 'p') =>
  build(CLUSTER_DEPLOYMENTS, namespace, name, { 'auditpolicy.dev/wave': wave }, { auditPolicy });

const PROD = [policy('prod'), cluster('prod', 'prod', '0')];
const STALL = /prod\/prod.*: every edit of policy "p" would stall/;

test.each<[string, boolean, object[]]>([
  ['changes nothing', false, [...PROD, policy('stage'), cluster('stage', 'staging', '-1')]],
  [
    'gives staging another policy',
    true,
    [...PROD, policy('stage', 'q', 'other'), cluster('stage', 'staging', '-1', 'q')],
  ],
  ['moves staging to a later wave', true, [...PROD, policy('stage'), cluster('stage', 'staging', '1')]],
  ['moves staging in a folder without production', true, [policy('stage'), cluster('stage', 'staging', '1')]],
  ["deletes staging's file", true, [...PROD, policy('stage')]],
  ["deletes staging's namespace", true, PROD],
  [
    'swaps the waves',
    false,
    [policy('prod'), cluster('prod', 'prod', '-1'), policy('stage'), cluster('stage', 'staging', '0')],
  ],
])('a commit that %s warns about the next edit: %s', (_, isWarned, objects) =>
  Site.start({ fleet: { staging: { namespace: 'stage', wave: -1 }, prod: {} } }, async (s) => {
    const byFlux = { metadata: { labels: { 'kustomize.toolkit.fluxcd.io/name': 'audit' } } };
    for (const [namespace, name] of Object.entries({ stage: 'staging', prod: 'prod' })) {
      // Another owner applies production if the folder does not have it.
      if (namespace === 'prod' && !objects.includes(PROD[0]!)) continue;
      s.patch(CLUSTER_AUDIT_POLICIES, namespace, 'p', byFlux);
      s.patch(CLUSTER_DEPLOYMENTS, namespace, name, byFlux);
    }
    const text = objects.map((object) => JSON.stringify(object)).join('\n---\n');
    const { warnings = [] } = await diffInputs(
      connect(s.model),
      [{ name: 'audit', text, isNamed: true }],
      { names: [], folder: 'whole', assumeKubernetesVersion: DEFAULT_SETTINGS.assumedVersion },
      { err: () => undefined },
    );
    const stalls = warnings.filter((warning) => warning.includes('would stall'));
    expect(stalls.map((warning) => STALL.test(warning))).toEqual(isWarned ? [true] : []);
  }),
);
