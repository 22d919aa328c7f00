import { renderDecisionView } from '../../../src/page/decision.ts';
import { readPolicy } from '../../../src/page/read-policy.ts';

const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n';

// Browsers remove line breaks from pasted text or replace them with spaces.
test.each(['', ' '])('parses a multi-line command whose lines were joined with %j', (joint) => {
  const request = ['kubectl get pods \\', '  -n prod \\', '-o yaml \\'].join(joint);
  const { decision } = renderDecisionView(readPolicy(POLICY), { request, user: '', groups: '' });
  expect(decision).toContain('verb=list pods namespace=prod.');
});
