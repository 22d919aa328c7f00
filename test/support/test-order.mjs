import Sequencer from '@jest/test-sequencer';

/** Without the times of an earlier run, Jest starts the largest files first. These files are small but slow. */
const SLOW = /\/(?:random-histories|log-shapes|no-false-saving|any-input|pair|regexes\/lint)\.test\.ts$/;

/** Starts the slow files first, and the short unit tests last, so that they keep all cores busy while the last long files finish. */
export default class extends Sequencer {
  sort(tests) {
    const rank = ({ context, path }) =>
      SLOW.test(path) ? -1 : Number(context.config.displayName.name === 'unit');
    return super.sort(tests).toSorted((a, b) => rank(a) - rank(b));
  }
}
