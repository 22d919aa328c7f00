import { Site, type Member } from './site.ts';

const FLEET = Object.fromEntries<Member>(
  [-1, 0, 1].flatMap((wave) => [1, 2, 3, 4, 5, 6].map((n) => [`wave${wave + 1}-${n}`, { wave }] as const)),
);

/** Counts the operator's requests from an edit until the whole fleet has it. */
async function countRequests(canaryWave: number | undefined) {
  const counts = { reads: 0, writes: 0 };
  await Site.start(
    { fleet: FLEET, isBare: canaryWave === undefined, settings: { maxConcurrentChanges: 3 } },
    async (site) => {
      const { model } = site;
      const { api } = model;
      const { read } = api;
      const before = api.writes.length;
      api.read = (path, selector) => {
        counts.reads += 1;
        return read(path, selector);
      };
      model.edit('p', { rules: 'second' });
      site.hash = model.getPolicyHash('p');
      await site.pass(120);
      expect(site.updated).toHaveLength(Object.keys(FLEET).length);
      counts.writes = api.writes.length - before;
    },
  );
  return counts;
}

test('naming the canary wave changes no request', async () => {
  const without = await countRequests(undefined);
  expect(Math.min(without.reads, without.writes)).toBeGreaterThan(Object.keys(FLEET).length);
  expect(await countRequests(-1)).toEqual(without);
});
