import { describeMisspelledField, describeInvalidWave } from '../../../../src/operator/plan/messages.ts';
import { LAST_WAVE } from '../../../../src/operator/plan/objects/cluster-deployment.ts';
import { deployment } from './fixtures.ts';

test('a misspelled reference is named, with the right field', () => {
  expect(describeMisspelledField(deployment())).toBeUndefined();
  expect(describeMisspelledField({ ...deployment(), misspelled: 'auditpolicy' })).toBe(
    'ClusterDeployment "c": spec has a field "auditpolicy", which references no policy. Write spec.auditPolicy.',
  );
});

test('a wave that is no number is explained', () => {
  expect(describeInvalidWave(deployment())).toBeUndefined();
  expect(describeInvalidWave({ ...deployment(), wave: LAST_WAVE })).toContain('changes after all others');
});
