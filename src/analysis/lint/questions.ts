import { READS } from '../../policy/kubernetes-api.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { kindOfRequest } from '../recorded-stages.ts';
import { AUTHENTICATED } from '../request-space/accounts.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { Witness } from '../request-space/space.ts';
import { policyFacts, recordedStages, witnessOf } from './decisions.ts';
import { LOSSES } from './losses.ts';
import { POWERLESS, WITHOUT_KUBECTL } from './sensitive.ts';

/** Whether the log of a policy answers a question of an investigation. */
export interface Answer {
  question: string;
  answer: 'yes' | 'no' | 'only in part' | 'unknown';
  /** A request with the rule that decides it. It is one that is lost, unless the answer is yes. */
  example?: Witness;
}

const requestsOf = (name: string): RequestPattern =>
  LOSSES.find(({ parts }) => name in parts)?.parts[name] ?? {};

const QUESTIONS: readonly (readonly [
  question: string,
  requests: RequestPattern,
  except: readonly RequestPattern[],
])[] = [
  ['who read a secret', { ...requestsOf('access to secrets'), verbs: READS }, POWERLESS],
  ['who opened a shell', requestsOf('kubectl exec'), WITHOUT_KUBECTL],
  ['who changed permissions', requestsOf('changes of RBAC'), WITHOUT_KUBECTL],
];

/** Answers the first three questions of an investigation, for all users who are logged in. */
export function answersOf(policy: AuditPolicy): Answer[] {
  const facts = policyFacts(policy);
  return QUESTIONS.map(([question, requests, except]): Answer => {
    const undecided: true[] = [];
    const context = { ...facts, undecided: () => void undecided.push(true) };
    const pattern = { ...requests, userGroups: [AUTHENTICATED] };
    const examples = [...facts.rules.keys(), -1].flatMap(
      (rule) => witnessOf(context, rule, pattern, except) ?? [],
    );
    const lost = examples.filter(
      ({ rule, request }) => recordedStages(facts, rule, kindOfRequest(request)).length === 0,
    );
    const isPartly = lost.length > 0 && lost.length < examples.length;
    if (undecided.length > 0 && !isPartly) return { question, answer: 'unknown' };
    const [example] = lost.length > 0 ? lost : examples;
    return {
      question,
      answer: isPartly ? 'only in part' : lost.length > 0 ? 'no' : 'yes',
      ...(example && { example }),
    };
  });
}
