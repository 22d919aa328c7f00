import { isKubeError } from '../../../framework/kube/errors.ts';
import { UsageError, type Io } from '../../io.ts';
import { wrap } from '../../output/wrap.ts';
import { findFirstWave, isInKcmNamespace, type Subject } from './subject.ts';

/** Each write of a policy can call two webhooks, which share a short queue. */
const MAX_CONCURRENT_SUBJECTS = 4;

/**
 * Works on each subject, and returns the results of those that succeed. One namespace's problem must not stop the others in an incident.
 * @param work must print to its own `io`, which keeps the output in the order of the subjects
 */
export async function attemptEach<S extends Subject, T>(
  subjects: readonly S[],
  io: Io,
  work: (subject: S, io: Io) => T | Promise<T>,
): Promise<T[]> {
  const attempt = async (subject: S, own: Io): Promise<T[]> => {
    try {
      return [await work(subject, own)];
    } catch (error) {
      if (subjects.length === 1 || !(error instanceof UsageError || isKubeError(error))) throw error;
      own.err(wrap(`error: ${error instanceof UsageError ? '' : `${subject.title}: `}${error.message}`));
      return [];
    }
  };
  const results: T[] = [];
  for (const batch of splitIntoBatches(subjects)) {
    const printed: ['out' | 'err', string][][] = [];
    const attempts = batch.map((subject) => {
      const texts: (typeof printed)[number] = [];
      printed.push(texts);
      return attempt(subject, {
        ...io,
        out: (text) => texts.push(['out', text]),
        err: (text) => texts.push(['err', text]),
      });
    });
    await Promise.allSettled(attempts);
    for (const [stream, text] of printed.flat()) io[stream](text);
    results.push(...(await Promise.all(attempts)).flat());
  }
  return results;
}

function splitIntoBatches<S extends Subject>(subjects: readonly S[]): S[][] {
  const batches: S[][] = [];
  for (const subject of subjects) {
    const last = batches.at(-1) ?? [];
    if (last[0] && last.length < MAX_CONCURRENT_SUBJECTS && arePeers(last[0], subject)) last.push(subject);
    else batches.push([subject]);
  }
  return batches;
}

/** The order matters between waves, and between KCM's source and its copies. A subject with its own fleet may read much more. */
function arePeers(a: Subject, b: Subject): boolean {
  return (
    a.fleet === b.fleet &&
    findFirstWave(a) === findFirstWave(b) &&
    isInKcmNamespace(a) === isInKcmNamespace(b)
  );
}

/** @throws UsageError unless `attemptEach` has succeeded for all subjects */
export function requireAll(subjects: readonly Subject[], results: readonly unknown[]): void {
  if (results.length < subjects.length)
    throw new UsageError(
      `${subjects.length - results.length} of ${subjects.length} policies could not be changed. See the errors above.`,
    );
}
