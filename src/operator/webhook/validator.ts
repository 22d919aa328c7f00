import type { MessagePort } from 'node:worker_threads';
import { isObject } from '../../api/json.ts';
import { admitByMinimums, type Minimums } from './minimum.ts';
import { admitPolicy, type PolicyInput, type PolicyResponse } from './policy.ts';
import { type AdmissionResponse, type RequestSummary, readReview, summarizeRequest } from './review.ts';
import { admitRevision, type RevisionInput } from './verdicts.ts';

/** Performs the parsing and validation steps whose cost grows with the size of the request body. */
export interface Validator {
  /** Returns undefined if the body is not a v1 AdmissionReview. */
  read(body: Buffer): Promise<RequestSummary | undefined>;
  /** @param body a request body that `read` has parsed successfully */
  admitPolicy(body: Buffer, facts: PolicyInput): Promise<PolicyResponse>;
  /** @param body a request body that `admitPolicy` has found valid */
  admitByMinimums(body: Buffer, minimums: Minimums): Promise<PolicyResponse>;
  admitRevision(revision: RevisionInput): Promise<AdmissionResponse>;
}

/** A task for the worker thread. With `facts`, `minimums` or `revision`, the worker validates a policy. Otherwise it summarizes the request. */
export type ValidatorTask =
  { body: Uint8Array; facts?: PolicyInput; minimums?: Minimums } | { revision: RevisionInput };

/** The entry point of the worker thread. */
export function runValidatorWorker(port: MessagePort): void {
  port.on('message', (task: ValidatorTask) => port.postMessage(validate(task)));
}

/** Validates on the calling thread. */
export const localValidator: Validator = {
  read: (body) => Promise.resolve(validate({ body }) as RequestSummary | undefined),
  admitPolicy: (body, facts) => Promise.resolve(validate({ body, facts }) as AdmissionResponse),
  admitByMinimums: (body, minimums) => Promise.resolve(validate({ body, minimums }) as AdmissionResponse),
  admitRevision: (revision) => Promise.resolve(admitRevision(revision)),
};

function validate(task: ValidatorTask): RequestSummary | AdmissionResponse | undefined {
  if ('revision' in task) return admitRevision(task.revision);
  const { body, facts, minimums } = task;
  const request = readReview(parse(body));
  if (request === undefined) return undefined;
  if (minimums !== undefined) return admitByMinimums(request, minimums);
  return facts === undefined ? summarizeRequest(request) : admitPolicy(request, facts);
}

function parse(body: Uint8Array): unknown {
  try {
    const value: unknown = JSON.parse(
      Buffer.from(body.buffer, body.byteOffset, body.length).toString('utf8'),
    );
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
