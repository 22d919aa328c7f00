import { listSystemCas } from '../../../../src/framework/kube/trust.ts';

test.each([
  ['omits the CAs of Node.js on Linux', 'linux', ['company'], ['company', 'extra']],
  ['adds the CAs of Node.js in an image without CAs', 'linux', [], ['extra', 'bundled']],
  ['adds the CAs of Node.js on macOS', 'darwin', ['company'], ['company', 'extra', 'bundled']],
] as const)('listSystemCas %s', (_, platform, system, expected) => {
  expect(listSystemCas(platform, (type = 'default') => (type === 'system' ? [...system] : [type]))).toEqual(
    expected,
  );
});
