import * as fc from 'fast-check';

/** Makes property tests use the same cases in every run. The long test `properties` uses other seeds. */
fc.configureGlobal({ seed: Number(process.env.AUDIT_POLICY_TEST_SEED ?? 1) });
