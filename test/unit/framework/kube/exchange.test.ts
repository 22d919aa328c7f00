import { getEventListeners } from 'node:events';
import { Agent } from 'node:http';

import { exchange, type ExchangeRequest } from '../../../../src/framework/kube/exchange.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { type Handler, startServer, type TestServer } from '../../../support/http-server.ts';

describe('exchange', () => {
  const agent = new Agent({ keepAlive: true });
  let server: TestServer;
  let answer: Handler;
  beforeAll(async () => {
    server = await startServer((request, response) => answer(request, response));
  });
  afterAll(async () => {
    agent.destroy();
    await server.close();
  });

  function send(options: Partial<ExchangeRequest>, onHead = () => undefined): Promise<string> {
    const chunks: Buffer[] = [];
    const request: ExchangeRequest = {
      server: server.url,
      agent,
      method: 'GET',
      path: '/',
      headers: {},
      clock: new FakeClock(),
      connectTimeoutMs: 10_000,
      timeoutMs: 10_000,
      timeoutCovers: 'all',
      ...options,
    };
    return exchange(request, () => {
      onHead();
      return {
        chunk: (chunk) => {
          chunks.push(chunk);
        },
        end: () => Buffer.concat(chunks).toString(),
      };
    });
  }

  /** Sends a request whose response body ends 600 ms after the headers. */
  function sendSlowly(options: Partial<ExchangeRequest>): Promise<string> {
    const clock = new FakeClock();
    let end: () => unknown;
    answer = (_, response) => {
      response.writeHead(200).write('slow');
      end = () => response.end('ly');
    };
    return send({ clock, ...options }, () => void clock.advance(600).then(() => end()));
  }

  test('the connect timeout does not apply to the response', async () => {
    const fresh = new Agent();
    expect(await sendSlowly({ agent: fresh, connectTimeoutMs: 400 })).toBe('slowly');
  });

  test('the header timeout does not apply to the response body', async () => {
    expect(await sendSlowly({ timeoutMs: 400, timeoutCovers: 'head' })).toBe('slowly');
    await expect(sendSlowly({ timeoutMs: 400, timeoutCovers: 'all' })).rejects.toMatchObject({
      code: 'Timeout',
    });
  });

  test('a request does not leak timers or listeners after success, error, timeout or abort', async () => {
    const clock = new FakeClock();
    const abort = new AbortController();
    const { signal } = abort;
    answer = (_, response) => response.end('ok');
    expect(await send({ clock, signal })).toBe('ok');
    answer = ({ socket }) => socket.destroy();
    await expect(send({ clock, signal })).rejects.toMatchObject({ code: 'Network' });
    answer = () => undefined;
    const silent = send({ clock, signal, timeoutMs: 5000 }).catch((error: unknown) => error);
    await clock.advance(5000);
    expect(await silent).toMatchObject({ code: 'Timeout' });
    expect([clock.timers, getEventListeners(signal, 'abort').length]).toEqual([0, 0]);
    const aborted = send({ clock, signal });
    abort.abort();
    await expect(aborted).rejects.toMatchObject({ code: 'Aborted' });
    expect(clock.timers).toBe(0);
  });

  test('propagates errors from the response reader to the caller', async () => {
    answer = (_, response) => response.end('ok');
    const request = {
      server: server.url,
      agent,
      method: 'GET',
      path: '/',
      headers: {},
      clock: new FakeClock(),
    } as const;
    const rest = { connectTimeoutMs: 1000, timeoutMs: 1000, timeoutCovers: 'all' } as const;
    const throwError = (): never => {
      throw new RangeError('too much');
    };
    const readers = [
      () => ({ chunk: throwError, end: () => undefined }),
      () => ({ chunk: () => undefined, end: throwError }),
      throwError,
    ];
    for (const readerFor of readers) {
      await expect(exchange({ ...request, ...rest }, readerFor)).rejects.toThrow('too much');
    }
  });

  test("an invalid header causes a network error that does not reveal the header's value", async () => {
    await expect(send({ headers: { authorization: 'Bearer a\nb' } })).rejects.toMatchObject({
      code: 'Network',
      message: expect.not.stringContaining('Bearer') as string,
    });
  });
});
