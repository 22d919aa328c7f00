import { readKubeadmApiServer } from '../../../../../src/operator/plan/objects/api-server/kubeadm.ts';
import { inject } from '../../../../support/injection.ts';

const FOLDER = { joinConfiguration: { patches: { directory: '/patches' } } };
const withPatch = (file: object) => ({
  ...FOLDER,
  files: [{ path: '/patches/kube-apiserver0+json.json', ...file }],
});
const addMount = (mountPath: string, index = '-') =>
  withPatch({
    content: JSON.stringify([
      { op: 'add', path: `/spec/containers/0/volumeMounts/${index}`, value: { mountPath } },
    ]),
  });

test.each<[string, boolean, { log?: string; flag?: string; mountPath?: string; config?: object }]>([
  ['no volume', true, {}],
  ['a volume for its folder', false, { mountPath: '/log/' }],
  ['a volume for the file', false, { mountPath: '/log/audit.log' }],
  ['a volume with a similar name', true, { mountPath: '/lo' }],
  ['a path that leaves its volume', true, { log: '/log/../audit.log', mountPath: '/log' }],
  ['a relative path', true, { log: 'audit.log' }],
  ['standard output', false, { log: '-' }],
  ['the device of standard output', false, { log: '/dev/stdout' }],
  ['a webhook', false, { flag: 'audit-webhook-config-file' }],
  ['a patch that mounts its folder', false, { config: addMount('/log') }],
  ['a patch that mounts another folder', true, { config: addMount('/other') }],
  ['a patch that inserts a mount', false, { config: addMount('/log', '0') }],
  [
    'a patch from a Secret',
    false,
    { config: withPatch({ contentFrom: { secret: { name: 'a', key: 'b' } } }) },
  ],
  ['a patch that does not parse', false, { config: withPatch({ content: '[{' }) }],
  ['patches from the image', false, { config: FOLDER }],
])(
  'a log with %s stays in the container, before and after the injection: %s',
  (_, isLost, { config, flag = 'v', log = '/log/audit.log', mountPath }) => {
    const apiServer = {
      extraArgs: [
        { name: 'audit-log-path', value: log },
        { name: flag, value: '1' },
      ],
      extraVolumes: [{ mountPath }],
    };
    const spec = { kubeadmConfigSpec: { ...config, clusterConfiguration: { apiServer } } };
    for (const each of [spec, inject(spec, '0123abcd AA==')])
      expect(readKubeadmApiServer(each).injectionProblem).toBe(isLost ? 'unmountedLog' : undefined);
  },
);
