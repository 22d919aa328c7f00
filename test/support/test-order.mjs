import Sequencer from '@jest/test-sequencer';

/** Runs the unit tests last. They are short, so they keep all cores busy while the last long files finish. */
export default class extends Sequencer {
  sort(tests) {
    const isUnit = ({ context }) => Number(context.config.displayName.name === 'unit');
    return super.sort(tests).toSorted((a, b) => isUnit(a) - isUnit(b));
  }
}
