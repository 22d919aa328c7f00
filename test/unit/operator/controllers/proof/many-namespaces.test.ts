// During a halt, the printed commands repair the broken cluster, although its namespace is the last of many.
import { followStatus } from '../../../../model/follow-status.ts';
import { printStatus } from '../../../../model/status.ts';
import { Site, type Step } from './site.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const fleet = {
  ...Object.fromEntries(NAMES.map((name) => [name, { namespace: name }])),
  staging: { namespace: 'z', wave: -1 },
};

test.each<[string, Step, RegExp[]]>([
  ['one command reverts all copies', () => undefined, [/undo -n z p -A --to/]],
  [
    'copies with different histories get a command each',
    async (s) => {
      s.editCopy('a', 'other');
      s.annotateCopy('a', 'propagation', 'Immediate');
      await s.pass(15);
    },
    [/undo -n z p --to/, /undo -n a p --to/, /undo -n b p --to/],
  ],
])('%s, and staging recovers', (_, before, expected) =>
  Site.start({ fleet, before, soak: '' }, async (s) => {
    s.edit('bad', 'breaks all');
    await s.pass(45);
    const commands = (await printStatus(s.model)).match(/kubectl audit-policy undo .*/g);
    expect(commands).toEqual(expected.map((pattern) => expect.stringMatching(pattern) as unknown));
    await followStatus(s.model, (what) => expect(what).toBeUndefined());
    await s.pass(30);
    expect([s.get().deadNode, s.model.condition(s.get()).reason]).toEqual([undefined, 'Succeeded']);
  }),
);
