import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SINGLE_NODE_DOWN_MS } from '../../src/operator/plan/defaults.ts';
import { asString, dig } from '../../test/support/json.ts';
import { auditPolicies } from '../../test/support/kinds.ts';
import { type Cluster, SECRET } from './cluster.ts';
import { applyPolicy } from './kubectl.ts';
import type { Play } from './play.ts';
import { GENERATE, NAMESPACE, POLICY_FILE, POLICY_NAME, prependRule } from './policy.ts';

const POLICY_PATH = auditPolicies(NAMESPACE, POLICY_NAME);

const TYPO = '{ level: None, user: [system:kube-proxy] }';
const HEALTH_PATHS = 'nonResourceURLs: [/healthz*, /livez*, /readyz*, /version, /openapi*]';
const DROP_METRICS = '{ level: None, verbs: [get], nonResourceURLs: [/metrics] }';

/** Plays the scenes that need the clusters. Throws at the first claim that is false. */
export async function playStory(play: Play): Promise<void> {
  const policy = await play.runPlugin(GENERATE);
  await waitForWebhook(play, policy);
  const hash = await rollOutPolicy(play, policy);
  await findAuditEvent(play);
  await denyMistakes(play, policy);
  await haltBadEdit(play, policy, hash);
  await revertBadEdit(play, hash);
}

/** Waits until a bad variant of the policy is denied. The API server reads a new webhook configuration with a delay. */
export async function waitForWebhook(play: Play, policy: string): Promise<void> {
  await play.waitUntil(
    'the API server calls the webhook',
    async () => (await applyPolicy(play.stage.api, policy.replace(HEALTH_PATHS, ''), true)) !== undefined,
  );
}

/** Rolls out the policy, and returns its hash. */
async function rollOutPolicy(play: Play, policy: string): Promise<string> {
  const { terminal } = play;
  const { history } = play.stage.fleet;
  await terminal.scene('Roll out an audit policy, and find out who read a secret');
  terminal.say('Start with a built-in policy. It logs who did what, and leaves out routine traffic.');
  terminal.command(`kubectl audit-policy ${GENERATE} > ${POLICY_FILE}`);
  await applyGoodPolicy(play, policy);
  await play.waitUntil('the first API server has restarted', () => history.length > 1);
  const hash = asString(dig(await play.stage.api.get(POLICY_PATH), 'status', 'hash'), 'status.hash');
  const [first, second] = history;
  terminal.claim(
    'One cluster goes first, as the canary: the API server of shop-1 restarts with the policy.',
    first?.cluster === 'shop-1' && second?.cluster === 'shop-1' && second.hash === hash,
  );
  await waitForRollout(play, 'Succeeded', 'all clusters run the policy');
  const ready = history.filter((each) => each.state === 'ready' && each.hash === hash);
  terminal.claim(
    'shop-2 and shop-3 follow only after shop-1 is healthy again.',
    second?.state === 'ready' && new Set(ready.map(({ cluster }) => cluster)).size === 3,
  );
  await play.showPolicy();
  return hash;
}

async function findAuditEvent(play: Play): Promise<void> {
  const { terminal } = play;
  const [canary] = play.stage.fleet.clusters;
  terminal.say('Alice reads a secret in shop-1. Who read it, and when? Ask the audit log:');
  await waitForAuditEvent(play, canary);
  const command = `filter ${canary.name}/audit.log --resource secrets --people -o table`;
  terminal.command(`kubectl audit-policy ${command}`);
  const table = (await play.runPlugin(command)).trimEnd().split('\n');
  terminal.output(table);
  const row = new RegExp(` alice .* 200 +get +secrets ${SECRET.namespace}/${SECRET.name}$`);
  terminal.claim(
    "The real API server logged Alice's request, but not the password itself.",
    table.some((line) => row.test(line)) && !(await canary.readAuditLog()).includes(SECRET.value),
  );
}

async function denyMistakes(play: Play, policy: string): Promise<void> {
  const { stage, terminal } = play;
  const before = await stage.api.get(POLICY_PATH);
  const transitions = stage.fleet.history.length;
  const showDenial = async (edited: string, reason: RegExp): Promise<void> => {
    terminal.command(`kubectl apply -f ${POLICY_FILE}`);
    const denial = (await applyPolicy(stage.api, edited)) ?? 'accepted';
    if (!reason.test(denial)) throw new Error(`the edit was not denied as expected: ${denial}`);
    terminal.error(denial);
  };
  await terminal.scene('Mistakes are denied before they reach a cluster');
  terminal.say('Someone adds a rule with a typo, "user" for "users":');
  terminal.addedRule(TYPO);
  await showDenial(prependRule(policy, TYPO), /unknown field.*"users"/s);
  terminal.say('Someone deletes one line, so the rule that drops health checks now drops every "get":');
  terminal.deletedLine(HEALTH_PATHS);
  await showDenial(policy.replace(HEALTH_PATHS, ''), /rule 1 drops .*accepted-gaps/s);
  const after = await stage.api.get(POLICY_PATH);
  terminal.claim(
    'The policy is unchanged, and no API server has restarted.',
    after.metadata.generation === before.metadata.generation && stage.fleet.history.length === transitions,
  );
}

async function haltBadEdit(play: Play, policy: string, goodHash: string): Promise<void> {
  const { terminal } = play;
  const { fleet } = play.stage;
  const [canary, ...others] = fleet.clusters;
  const transitions = fleet.history.length;
  await terminal.scene('An edit that breaks the canary goes no further');
  terminal.say('This edit is valid. The demo injects a failure: any API server that gets the edit crashes.');
  fleet.shouldCrash = ({ hash }) => hash !== goodHash;
  terminal.addedRule(DROP_METRICS);
  // A pod restarts faster than `status` can show it.
  const shown = applyGoodPolicy(play, prependRule(policy, DROP_METRICS)).then(() =>
    play.showStatus('RollingOut', 'ChangeQueued'),
  );
  fleet.delayUpdate = () => shown;
  await shown;
  await play.waitUntil('the canary has the edit', () => fleet.history.length > transitions + 1);
  const crash = fleet.history.at(-1);
  // Edits that users make with --keep must work.
  fleet.shouldCrash = ({ hash }) => hash === crash?.hash;
  const wait = SINGLE_NODE_DOWN_MS / 60_000;
  terminal.claim(
    `The API server of shop-1 is down. The operator waits ${wait} minutes for it, shortened here to ${wait} seconds.`,
    crash?.state === 'crashed' && !canary.isRunning(),
  );
  await waitForRollout(play, 'ChangeHalted', 'the operator halts the rollout');
  const status = await play.showStatus('RolloutFailed', 'ChangeHalted');
  for (const cluster of others) await waitForAuditEvent(play, cluster);
  terminal.claim(
    'The rollout is halted. shop-2 and shop-3 were not restarted, and still log new requests.',
    status.includes('Halted') &&
      fleet.history.slice(transitions).every(({ cluster }) => cluster === canary.name),
  );
}

async function revertBadEdit(play: Play, goodHash: string): Promise<void> {
  const { terminal } = play;
  const { fleet } = play.stage;
  await terminal.paragraph('Revert the edit. The crashed control-plane pod heals at its next restart.');
  const command = `undo -n ${NAMESPACE} ${POLICY_NAME} --to ${goodHash}`;
  terminal.command(`kubectl audit-policy ${command}`);
  const lines = (await play.runPlugin(`${command} --kubeconfig kubeconfig`)).trimEnd().split('\n');
  terminal.output([`… ${lines.at(-1) ?? ''}`]);
  await waitForRollout(play, 'Succeeded', 'all clusters run the reverted policy');
  for (const cluster of fleet.clusters) await waitForAuditEvent(play, cluster);
  terminal.claim(
    'All three clusters are healthy, and log new requests.',
    fleet.clusters.every(({ name }) => {
      const last = fleet.history.findLast(({ cluster }) => cluster === name);
      return last?.state === 'ready' && last.hash === goodHash;
    }),
  );
}

/** Applies a policy, which must pass `lint` without errors or warnings, and which the webhook must accept. */
async function applyGoodPolicy(play: Play, policy: string): Promise<void> {
  await writeFile(join(play.stage.controlPlane.dir, POLICY_FILE), policy);
  await play.runPlugin(`lint ${POLICY_FILE} --fail-on warning`);
  play.terminal.command(`kubectl apply -f ${POLICY_FILE}`);
  const denial = await applyPolicy(play.stage.api, policy);
  if (denial !== undefined) throw new Error(denial);
}

async function waitForRollout(play: Play, reason: string, expected: string): Promise<void> {
  await play.waitUntil(
    expected,
    async () => (await play.readCondition(POLICY_PATH, 'RolledOut')).reason === reason,
  );
}

/** Reads the secret as Alice, and waits until that very request is in the cluster's audit log. */
async function waitForAuditEvent(play: Play, cluster: Cluster): Promise<void> {
  const auditId = await cluster.readSecret();
  await play.waitUntil(`${cluster.name} has logged Alice's request`, async () =>
    (await cluster.readAuditLog()).includes(auditId),
  );
}
