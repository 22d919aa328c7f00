/** The tests of a revision that began while a namespace was waiting for that revision, and that have not passed. The annotation `trial` stores them (order/pending-tests.ts). */
export interface PendingTests {
  /** The earliest wave that was waiting. */
  firstWave: number;
  /** The waves in which no cluster has finished its rollout and soak time. */
  waves: readonly number[];
  /** The control-plane kinds whose canary has not finished its rollout. */
  kinds: readonly string[];
}

const MAX_PENDING_TESTS_LENGTH = 4096;

/** Parses `<first wave>/<waves>/<kinds>`, with commas in the lists. The annotation is untrusted, so a malformed value is ignored. */
export function parsePendingTests(text = ''): PendingTests | undefined {
  const [, first, waves = '', kinds = ''] =
    /^(-?\d{1,7})\/([-\d,]*)\/([\w,-]*)$/.exec(text.slice(0, MAX_PENDING_TESTS_LENGTH)) ?? [];
  if (first === undefined) return undefined;
  const split = (list: string) => list.split(',').filter(Boolean);
  return {
    firstWave: Number(first),
    waves: split(waves).map(Number).filter(Number.isSafeInteger),
    kinds: split(kinds),
  };
}

export function formatPendingTests(pendingTests: PendingTests | undefined): string | undefined {
  return (
    pendingTests && [pendingTests.firstWave, pendingTests.waves.join(), pendingTests.kinds.join()].join('/')
  );
}
