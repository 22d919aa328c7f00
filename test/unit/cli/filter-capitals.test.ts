import { buildEvent } from '../../collectors/large-events.ts';
import { run } from './run.ts';

const log = (...names: string[]) =>
  names.map((username) => buildEvent(username, { user: { username } })).join('\n');

test.each([
  ['jane.doe@example.com', log('Jane.Doe@example.com'), 0],
  ['*doe*', log('Jane.Doe@example.com'), 0],
  ['jane.doe@example.com', log('jane.doe@example.com', 'Jane.Doe@example.com'), 1],
])('--user %s names the spelling that it misses', async (user, stdin, events) => {
  const { err, out } = await run(['filter', '--user', user], { stdin });
  expect(err).toContain('Jane.Doe@example.com');
  expect(out.split('\n')).toHaveLength(events + 1);
});

test('--user says nothing about a name that it has found', async () => {
  expect((await run(['filter', '--user', 'Jane'], { stdin: log('Jane', 'Bob') })).err).toBe('');
});
