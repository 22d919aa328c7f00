import { type View } from '../../../../../src/cli/fleet/print/printer.ts';
import { show } from '../../../../../src/cli/fleet/print/show.ts';
import type { NamespacedName } from '../../../../../src/cli/fleet/read/follow.ts';
import { parseDuration } from '../../../../../src/cli/input/options.ts';
import type { Io } from '../../../../../src/cli/io.ts';
import { systemClock } from '../../../../../src/framework/runtime/clock.ts';

const VIEW: View<NamespacedName> = {
  list: 'things',
  resource: 'thing',
  columns: [{ header: 'NAME', cell: ({ name }) => name }],
};

test.each(['1.1h', '1200h'])('--watch accepts --timeout %s', async (duration) => {
  const items = [{ namespace: 'fleet', name: 'edge-1' }];
  let out = '';
  const io = {
    out: (text: string) => void (out += text),
    stopSignal: () => new AbortController().signal,
  } as Io;
  const options = { watch: true, timeout: parseDuration(duration) } as Parameters<typeof show>[2];
  const source = { clock: systemClock, read: () => Promise.resolve(items), follow: () => Promise.resolve() };
  const shown = show(VIEW, source, options, io, {
    isComplete: () => true,
  });
  await expect(shown).resolves.toEqual(items);
  expect(out).toBe('NAME\nedge-1\n');
});
