import { watchServedVersion } from '../../../../src/operator/controllers/reflectors.ts';
import { KubeError } from '../../../../src/framework/kube/errors.ts';
import type { ListRequest, ListWatcher } from '../../../../src/framework/runtime/list-watcher.ts';

const REQUEST: ListRequest = { limit: 1, continueToken: undefined, signal: new AbortController().signal };
const page = (resourceVersion: string) => ({ items: [], resourceVersion, continueToken: undefined });

/** Fakes one API version of a kind. The fake can be switched on and off, and counts its requests. */
function version(name: string) {
  const state = { served: true, asked: 0, error: 'NotFound' as 'NotFound' | 'Forbidden' };
  const answer = () => {
    state.asked += 1;
    if (!state.served) throw new KubeError({ code: state.error, message: name });
  };
  const watcher: ListWatcher = {
    list: () =>
      Promise.resolve()
        .then(answer)
        .then(() => page(name)),
    watch: () => Promise.resolve().then(answer),
  };
  return { state, watcher };
}

describe('watchServedVersion', () => {
  test('watchServedVersion uses the first API version for as long as that version is served', async () => {
    const [a, b] = [version('a'), version('b')];
    const watcher = watchServedVersion([a.watcher, b.watcher]);
    expect(await watcher.list(REQUEST)).toEqual(page('a'));
    await watcher.list(REQUEST);
    expect(b.state.asked).toBe(0);
  });

  test('watchServedVersion keeps using a working API version until it is no longer served', async () => {
    const [a, b] = [version('a'), version('b')];
    a.state.served = false;
    const watcher = watchServedVersion([a.watcher, b.watcher]);
    expect(await watcher.list(REQUEST)).toEqual(page('b'));
    a.state.served = true;
    expect(await watcher.list(REQUEST)).toEqual(page('b'));
    expect(a.state.asked).toBe(1);
    b.state.served = false;
    expect(await watcher.list(REQUEST)).toEqual(page('a'));
  });

  test('watchServedVersion throws NotFound after trying each API version once', async () => {
    const [a, b] = [version('a'), version('b')];
    a.state.served = b.state.served = false;
    await expect(watchServedVersion([a.watcher, b.watcher]).list(REQUEST)).rejects.toMatchObject({
      code: 'NotFound',
    });
    expect([a.state.asked, b.state.asked]).toEqual([1, 1]);
  });

  test('watchServedVersion rethrows errors other than NotFound without trying the next API version', async () => {
    const [a, b] = [version('a'), version('b')];
    Object.assign(a.state, { served: false, error: 'Forbidden' });
    await expect(watchServedVersion([a.watcher, b.watcher]).list(REQUEST)).rejects.toMatchObject({
      code: 'Forbidden',
    });
    expect(b.state.asked).toBe(0);
  });
});
