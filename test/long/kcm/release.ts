import { join, resolve } from 'node:path';
import { skipUnlessProvided } from '../provided.ts';

const VARIABLE = 'AUDIT_POLICY_TEST_KCM';
const FILES = ['manager', 'templates'] as const;

export function findReleaseFile(name: (typeof FILES)[number], below = ''): string {
  return resolve(process.env[VARIABLE] ?? '', join(name, below));
}

export function skipUnlessKcmCanRun(): void {
  skipUnlessProvided('kcm', VARIABLE, FILES);
}
