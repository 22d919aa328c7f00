import { describeStates } from '../states/describe.ts';

describeStates(['Limited changes'], { operator: { settings: { maxConcurrentChanges: 1 } } });
