import { Site } from './site.ts';
import { PROBLEMS } from './stories.ts';

test.each(PROBLEMS)(
  'production waits beyond the roll deadline, with an alert, if staging %s',
  (_, __, story) =>
    Site.play(story, {}, async (s) => {
      await s.pass(45);
      expect([s.findUpdate(), s.alerted.length > 0]).toEqual([undefined, true]);
    }),
);
