import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ApiError } from '../../test/support/api.ts';
import { auditPolicies } from '../../test/support/kinds.ts';
import { NAMESPACE, policyOf } from './examples.ts';
import type { Play } from './play.ts';

const MINIMUM = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # Shells in containers
  - level: Metadata
    resources: [{ resources: [pods/exec] }]`;

const WITHOUT_SHELLS = policyOf('shops', {
  rules: [{ level: 'None', resources: [{ resources: ['pods/exec'] }] }, { level: 'Metadata' }],
});

/** The scene in which the webhook refuses an edit that breaks the platform's minimum. */
export async function minimum(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'A team drops kubectl exec, and the API server says no',
    'The platform writes down what must stay recorded. The minimum is an audit policy, and its comments are the reasons.',
  );
  terminal.note(
    'The webhook is switched on now. No kubelet runs here, so the demo mounts the ConfigMap itself.',
  );
  terminal.act('cat minimum.yaml');
  terminal.output(MINIMUM.split('\n'));
  terminal.act(
    'kubectl create configmap audit-policy-minimum -n audit-policy-system --from-file=refuse=minimum.yaml',
  );
  await writeFile(join(stage.minimumDir, 'refuse'), MINIMUM);
  await stage.installWebhook();

  const path = auditPolicies(NAMESPACE, 'shops');
  const refusal = (dryRun: boolean) =>
    stage.api.apply(path, WITHOUT_SHELLS, { fieldManager: 'kubectl', dryRun }).then(
      () => '',
      (error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
        return /admission webhook .* denied the request: .*/.exec(error.message)?.[0] ?? '';
      },
    );
  // The API server reads a new webhook configuration with a delay.
  await play.until('the API server calls the webhook', async () => (await refusal(true)) !== '');
  const before = await stage.api.get(path);
  terminal.act('kubectl apply -f shops.yaml     # level: None, for pods/exec');
  terminal.output([await refusal(false)]);
  await play.check('the policy is unchanged, so shells stay recorded', async () => {
    const { metadata } = await stage.api.get(path);
    return metadata.generation === before.metadata.generation;
  });
}
