import { describeStates } from '../states/describe.ts';
import { sharedApi } from '../support/api.ts';
import { installControlPlaneCrds } from '../support/control-planes.ts';

beforeAll(async () => {
  const api = await sharedApi();
  await installControlPlaneCrds(api);
  api.close();
});

describeStates(['Waves and halts', 'The control plane', 'The nodes are not replaced']);
