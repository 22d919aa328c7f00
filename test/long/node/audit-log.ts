import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Node } from './node.ts';
import { until } from './processes.ts';

export const AUDIT_LOG = '/var/log/kubernetes/audit/audit.log';

interface AuditEvent {
  level: string;
  stage: string;
  verb: string;
  requestURI: string;
  user: { username: string };
  objectRef?: { name?: string };
  responseStatus?: { code: number };
  requestObject?: unknown;
}

/** Waits for the last event of a request in the audit log of the node, prints it, and returns it. */
export async function findEvent(
  node: Node,
  isMatch: (event: AuditEvent) => boolean,
  log = AUDIT_LOG,
): Promise<AuditEvent> {
  const event = await until(async () => {
    const lines = (await node.run(`cat ${log}`)).split('\n').slice(0, -1);
    const events = lines.map((line) => JSON.parse(line) as AuditEvent);
    const found = events.find((each) => each.stage === 'ResponseComplete' && isMatch(each));
    assert.ok(found, `${log} has no matching event`);
    return found;
  });
  const { level, user, verb, requestURI, responseStatus } = event;
  console.log(`  audit.log: ${level} ${user.username} ${verb} ${requestURI} ${responseStatus?.code ?? ''}`);
  return event;
}

/** Creates a ConfigMap, and checks the level of its event. A body must be in the log exactly if the level is above Metadata. */
export async function assertConfigMapLevel(node: Node, level: 'Metadata' | 'Request'): Promise<void> {
  const name = randomUUID();
  await node.run(`kubectl create configmap ${name}`);
  const event = await findEvent(node, ({ objectRef }) => objectRef?.name === name);
  assert.equal(event.level, level);
  assert.equal(event.requestObject !== undefined, level === 'Request');
}

/** A rule that makes an edit of the preset `baseline` visible, because the preset records ConfigMaps at Metadata. */
export const CONFIG_MAP_RULE = {
  level: 'Request',
  verbs: ['create'],
  namespaces: ['default'],
  resources: [{ group: '', resources: ['configmaps'] }],
};
