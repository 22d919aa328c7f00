import { describeStates } from '../../states/describe.ts';

describeStates(['The concurrency limit'], { operator: { settings: { maxConcurrentChanges: 1 } } });
