import { secrets } from '../../support/kinds.ts';
import { NAMESPACE, SECRET, WebhookStage } from '../../support/webhook.ts';
import { describeCertificates } from './certificates.ts';
import { describeCheckCommand } from './check-command.ts';
import { describeFailures } from './failures.ts';
import { describeLintWarnings } from './lint-warnings.ts';
import { describeValidation } from './validation.ts';

/** A webhook configuration affects the whole API server, so these suites run in sequence on a dedicated server. */
let stage: WebhookStage;
beforeAll(async () => {
  stage = await WebhookStage.start();
});
afterAll(() => stage.stop());

describe.each([
  ['validation', describeValidation],
  ['lint warnings', describeLintWarnings],
  ['the check command', describeCheckCommand],
  ['failures', describeFailures],
  ['certificates', describeCertificates],
])('%s', (_, describeSuite) => {
  describeSuite(() => stage);
  afterAll(async () => {
    await stage.removeWebhooks();
    await stage.api.delete(secrets(NAMESPACE, SECRET));
  });
});
