import { run, TestFolder } from '../../unit/cli/run.ts';
import { event, type Json, toJsonLines } from '../../unit/logs/simulate/events.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

function request(account: string, code: number, fields: Json = {}): Json {
  const user = { username: `system:serviceaccount:ops:${account}` };
  const requestURI = '/api/v1/namespaces/shop/pods/web';
  return event({ user, requestURI, objectRef: undefined, responseStatus: { code }, ...fields });
}

/** More accounts than the table has rows. The poller's denied request is among the small rows, whose names are folded. */
const LOG = toJsonLines([
  request('poller', 403),
  ...Array.from({ length: 6000 }, (_, n) =>
    request(`large-${n}`, 403, { userAgent: 'makes the line longer' }),
  ),
  ...Array.from({ length: 15_000 }, (_, n) => request(`small-${n}`, 403)),
  ...Array.from({ length: 1000 }, () => request('poller', 200)),
]);

test('--suggest rereads the log if a name in a rule was replaced with a placeholder, so that it counts every event the rule drops', async () => {
  const { out } = await run(['simulate', '--suggest', folder.write('accounts.log', LOG)]);
  expect(out).toMatch(/ops:poller get pods: saves .* It also drops 1 denied request in this log/);
});

test('--suggest warns that its rules may drop more events than reported if the log cannot be reread', async () => {
  const { out } = await run(['simulate', '--suggest', '-'], { stdin: LOG });
  expect(out).toContain('ops:poller get pods: saves');
  expect(out).not.toContain('It also drops');
  expect(out).toContain('these rules may drop more than shown. For exact figures, save the log to a file.');
});
