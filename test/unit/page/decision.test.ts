import { renderDecisionView } from '../../../src/page/decision.ts';
import { readPolicy } from '../../../src/page/read-policy.ts';

const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n';

// Browsers remove line breaks from pasted text or replace them with spaces.
test.each(['', ' '])('parses a multi-line command whose lines were joined with %j', (joint) => {
  const request = ['kubectl get pods \\', '  -n prod \\', '-o yaml \\'].join(joint);
  const { decision } = renderDecisionView(readPolicy(POLICY), { request, user: '', groups: '' });
  expect(decision).toContain('verb=list pods namespace=prod.');
});

test('a node is in the group system:nodes, on the page and in the equivalent command', () => {
  const policy = readPolicy(POLICY.replace('[', '[{level: None, userGroups: ["system:nodes"]}, '));
  const form = { request: 'kubectl get pods', user: 'system:node:n1', groups: '' };
  expect(renderDecisionView(policy, form)).toMatchObject({
    verdict: 'Not recorded',
    command: 'explain -f policy.yaml --user system:node:n1 --group system:nodes -- kubectl get pods',
  });
});
