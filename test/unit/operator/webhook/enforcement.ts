import { admitPolicy, type AdmissionLint } from '../../../../src/operator/webhook/policy.ts';
import { create, policyObject, update } from './requests.ts';

interface Options {
  /** Omit for a new policy. */
  before?: object;
  accepted?: string | undefined;
  lint?: Partial<AdmissionLint>;
}

/** Asks the webhook, which has the default settings. */
export function admit(policy: object, { before, accepted, lint }: Options = {}) {
  const object = policyObject(policy, {
    generation: 2,
    annotations: { 'auditpolicy.dev/accepted-gaps': accepted },
  });
  return admitPolicy(before ? update(policyObject(before), object) : create(object), {
    lint: { profiles: ['baseline'], enforce: true, ...lint },
    predecessor: before && accepted ? { name: 'baseline', policy: before } : undefined,
  });
}

export function readOffer(message = ''): string | undefined {
  return /auditpolicy\.dev\/accepted-gaps: "([^"]+)"/.exec(message)?.[1];
}
