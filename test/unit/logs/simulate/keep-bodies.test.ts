import { inferBodyPolicy } from '../../../../src/logs/simulate/suggest/keep-bodies.ts';
import { LoadedLog } from '../../../../src/page/read-log.ts';
import { evaluate } from '../../../../src/policy/evaluate.ts';

const PODS = '/api/v1/namespaces/shop/pods';
const ROLES = '/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles';

test('the inferred policy records each request at the level and the stages that the log has', async () => {
  const requests = [
    ['jane', 'create', ROLES, 'RequestResponse', 'RequestReceived'],
    ['jane', 'create', ROLES, 'RequestResponse'],
    ['jane', 'create', PODS, 'Request'],
    ['jane', 'list', PODS, 'Metadata'],
    ['system:node:a', 'create', PODS, 'Metadata'],
    ['system:serviceaccount:ci:deployer', 'create', PODS, 'Metadata'],
  ];
  const lines = requests.map(([username = '', verb, requestURI, level, stage = 'ResponseComplete'], index) =>
    JSON.stringify({
      ...{
        kind: 'Event',
        apiVersion: 'audit.k8s.io/v1',
        auditID: String(index),
        level,
        stage,
        verb,
        requestURI,
      },
      user: { username, groups: username.includes(':node:') ? ['system:nodes'] : [] },
      ...(level !== 'Metadata' && stage !== 'RequestReceived' && { requestObject: { kind: 'Any' } }),
    }),
  );
  const { table } = await new LoadedLog([new File([lines.join('\n')], 'audit.log')]).read(
    [],
    () => undefined,
  );
  const decisions = table.rows.map(({ request }) => evaluate(inferBodyPolicy(table.rows)!, request));
  expect(decisions).toMatchObject(
    requests.map(([, , uri, level]) => ({ level, omitStages: uri === ROLES ? [] : ['RequestReceived'] })),
  );
});
