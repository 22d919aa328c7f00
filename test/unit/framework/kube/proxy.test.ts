import * as fc from 'fast-check';
import { findProxy } from '../../../../src/framework/kube/proxy.ts';

const isDirect = (host: string, NO_PROXY: string) =>
  findProxy(new URL(`https://${host}`), { HTTPS_PROXY: 'proxy:3128', NO_PROXY }) === undefined;

test.each([
  ['', ['localhost:6443', '127.0.0.2', '[::1]'], ['example.com', '10.0.0.1']],
  ['*', ['example.com', '10.0.0.1'], []],
  ['other, Example.com', ['example.com', 'api.example.com:6443'], ['badexample.com']],
  ['.example.com', ['api.example.com'], ['example.com']],
  ['*.example.com', ['api.example.com'], ['example.com']],
  ['example.com:443', ['example.com'], ['example.com:6443']],
  ['10.0.0.0/8,fd00::/8', ['10.1.2.3:6443', '[fd00::1]'], ['11.0.0.1', '10.example.com']],
  ['10.0.0.1,[fd00:0::1]:6443', ['10.0.0.1', '[fd00::1]:6443'], ['110.0.0.1', '[fd00::1]']],
  ['10.0.0.0/99,0.1', [], ['10.0.0.1']],
])('NO_PROXY=%j excludes %j, but not %j', (value, direct, proxied) => {
  expect([...direct, ...proxied].filter((host) => isDirect(host, value))).toEqual(direct);
});

test('the scheme selects the variable, in either case', () => {
  const env = { HTTPS_PROXY: '', https_proxy: 'a:1', HTTP_PROXY: 'socks5://b:2' };
  expect(['https', 'http'].map((scheme) => findProxy(new URL(`${scheme}://example.com`), env))).toEqual([
    'http://a:1',
    'socks5://b:2',
  ]);
});

test('no malformed entry hides a later entry', async () => {
  const parts = fc.array(
    fc.constantFrom('10.0.0.0', '::', 'fd00', '/', ':', '[', ']', '.', '8', '999', '%a', ' '),
  );
  await fc.assert(
    fc.property(parts, (entry) =>
      ['10.0.0.1', '[fd00::1]'].every((host) => isDirect(host, `${entry.join('')},${host}:443`)),
    ),
  );
});
