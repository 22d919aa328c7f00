import { describeStates } from '../../states/describe.ts';

describeStates([
  'Delivery',
  'A required object is missing',
  'The policy is invalid',
  'Stopped by annotation or dry run',
  'The HelmRelease is suspended or busy',
  'Someone changes the ConfigMap',
  'The target is a Cluster',
]);
