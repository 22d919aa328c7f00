import { describeStates } from '../../states/describe.ts';

describeStates([
  'ConfigMap ownership',
  'Other writers of the values',
  'The reference is cleared',
  'Deleted and recreated',
  'The target is remote',
]);
