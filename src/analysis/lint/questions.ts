import { READS } from '../../policy/kubernetes-api.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { getRequestKind } from '../recorded-stages.ts';
import { AUTHENTICATED } from '../request-space/accounts.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { Witness } from '../request-space/space.ts';
import { analyzePolicy, listRuleStages, findWitness } from './decisions.ts';
import { SECURITY_RELEVANT } from './security-relevant.ts';
import { UNPRIVILEGED_COMPONENTS, SYSTEM_COMPONENTS } from './sensitive.ts';

/** Whether the audit log that a policy produces can answer a typical question from a security investigation. */
export interface QuestionResult {
  question: string;
  answer: 'yes' | 'no' | 'only in part' | 'unknown';
  /** An example request and the rule that it matches. If the answer is not "yes", the example is a request that is not logged. */
  example?: Witness;
}

const getRequests = (name: string): RequestPattern =>
  SECURITY_RELEVANT.find(({ parts }) => name in parts)?.parts[name] ?? {};

const QUESTIONS: readonly (readonly [
  question: string,
  requests: RequestPattern,
  except: readonly RequestPattern[],
])[] = [
  ['who read a secret', { ...getRequests('access to secrets'), verbs: READS }, UNPRIVILEGED_COMPONENTS],
  ['who opened a shell', getRequests('kubectl exec'), SYSTEM_COMPONENTS],
  ['who changed permissions', getRequests('changes to RBAC'), SYSTEM_COMPONENTS],
];

/** Checks whether the audit log can answer three basic security questions, for any authenticated user. */
export function answerQuestions(policy: AuditPolicy): QuestionResult[] {
  const analysis = analyzePolicy(policy);
  return QUESTIONS.map(([question, requests, except]): QuestionResult => {
    const undecided: true[] = [];
    const context = { ...analysis, undecided: () => void undecided.push(true) };
    const pattern = { ...requests, userGroups: [AUTHENTICATED] };
    const examples = [...analysis.rules.keys(), -1].flatMap(
      (rule) => findWitness(context, rule, pattern, except) ?? [],
    );
    const lost = examples.filter(
      ({ rule, request }) => listRuleStages(analysis, rule, getRequestKind(request)).length === 0,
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
