import { inspect } from 'node:util';
import { addEventHandler } from 'jest-circus';

/**
 * Adds what jest-light-runner leaves out of each test and hook: its timeout, the errors that nothing awaits, and the cause of its error.
 * https://github.com/nicolo-ribaudo/jest-light-runner#comparison-with-the-default-jest-runner
 */

/** Says that a test hangs, on the slowest machine. */
const DEFAULT_TIMEOUT_MS = Number(process.env.AUDIT_POLICY_TEST_TIMEOUT_MS ?? 300_000);

// A test may replace the timers.
const { clearTimeout, setImmediate, setTimeout } = globalThis;

/** As in Jest's own runner, a rejection counts only if it is still unhandled when the test ends. */
const strayErrors = new Map<object, unknown>();
process.on('unhandledRejection', (error, promise) => strayErrors.set(promise, error));
process.on('rejectionHandled', (promise) => strayErrors.delete(promise));

addEventHandler((event, { currentDescribeBlock: { children, hooks } }) => {
  if (event.name !== 'add_test' && event.name !== 'add_hook') return;
  const added = (event.name === 'add_test' ? children : hooks).at(-1)!;
  Object.assign(added, { fn: () => runWithTimeout(event.fn as () => unknown, event.timeout) });
});

async function runWithTimeout(run: () => unknown, timeoutMs = DEFAULT_TIMEOUT_MS): Promise<void> {
  const expired = Promise.withResolvers<never>();
  const timer = setTimeout(() => expired.reject(new Error(`not finished after ${timeoutMs} ms`)), timeoutMs);
  try {
    await Promise.race([run(), expired.promise]);
    // Node.js reports both events only after the pending promise callbacks have run.
    await new Promise((resolve) => setImmediate(resolve));
    if (strayErrors.size > 0) throw new AggregateError(strayErrors.values(), 'unhandled rejection');
  } catch (error) {
    // The runner prints only the stack, and `expect` sets some messages after it has taken the stack.
    const {
      matcherResult,
      message = '',
      stack = '',
    } = Object(error) as Partial<Error> & { matcherResult?: unknown };
    const text = matcherResult === undefined ? inspect(error) : stack;
    throw Object.assign(new Error(message), {
      stack: stack.includes(message) ? text : `${message}\n${text}`,
    });
  } finally {
    clearTimeout(timer);
    strayErrors.clear();
  }
}
