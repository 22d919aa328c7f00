import { Outage } from '../../../../../src/cli/fleet/read/outage.ts';
import { KubeError } from '../../../../../src/framework/kube/errors.ts';

const REFUSED = {
  status: undefined,
  error: new KubeError({ code: 'Network', message: 'connection refused' }),
};

function start() {
  const state = { now: 0, lines: [] as string[] };
  return {
    state,
    outage: new Outage({ monotonic: () => state.now }, { err: (text) => state.lines.push(text) }),
  };
}

test('warns once after 30 seconds, and says when the server is back', () => {
  const { outage, state } = start();
  for (state.now = 0; state.now < 30_000; state.now += 10_000) outage.onExchange(REFUSED);
  expect([state.lines, outage.cause]).toEqual([[], 'connection refused']);
  for (; state.now < 90_000; state.now += 10_000) outage.onExchange(REFUSED);
  outage.onStatus(503);
  expect(state.lines).toEqual([expect.stringMatching(/lost \(connection refused\)/)]);
  outage.onStatus(200);
  expect([state.lines[1], outage.cause]).toEqual([expect.stringContaining('answers again'), undefined]);
});

test('says nothing about a short outage, or a watch that has ended', () => {
  const { outage, state } = start();
  outage.onExchange(REFUSED);
  outage.onStatus(403);
  state.now = 60_000;
  outage.onExchange({ ...REFUSED, status: 200 });
  expect([state.lines, outage.cause]).toEqual([[], undefined]);
});
