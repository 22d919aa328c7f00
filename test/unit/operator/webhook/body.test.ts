import { PassThrough } from 'node:stream';
import { BodyBudget } from '../../../../src/operator/webhook/server.ts';

const incoming = () => Object.assign(new PassThrough(), { headers: {} });
const text = (body: Buffer) => Promise.resolve(body.toString());

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

test('at the memory limit, the oldest incomplete request body is dropped', async () => {
  const budget = new BodyBudget(10);
  const slow = incoming();
  const reading = budget.withBody(slow, text);
  slow.write('12345678');
  await nextTurn();
  const next = incoming();
  next.end('abc');
  expect(await budget.withBody(next, text)).toBe('abc');
  await expect(reading).rejects.toThrow('Premature close');
});

test('a new request is rejected while fully received bodies use up the memory limit, and is accepted once they are freed', async () => {
  const budget = new BodyBudget(10);
  const validated = Promise.withResolvers<string>();
  const first = incoming();
  first.end('12345678');
  const reading = budget.withBody(first, () => validated.promise);
  await nextTurn();
  const second = incoming();
  second.end('abc');
  expect(await budget.withBody(second, text)).toBe(503);
  validated.resolve('done');
  expect(await reading).toBe('done');
  const third = incoming();
  third.end('abc');
  expect(await budget.withBody(third, text)).toBe('abc');
});

test('the memory for a request body is freed when its client disconnects', async () => {
  const budget = new BodyBudget(10);
  const first = incoming();
  const reading = budget.withBody(first, text);
  first.write('12345678');
  await new Promise((resolve) => setImmediate(resolve));
  first.destroy();
  await expect(reading).rejects.toThrow();
  const second = incoming();
  second.end('abcdefgh');
  expect(await budget.withBody(second, text)).toBe('abcdefgh');
});
