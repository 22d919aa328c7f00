import { describeStates } from '../../states/describe.ts';

describeStates(['Waves and halts', 'The control plane', 'The nodes are not replaced']);
