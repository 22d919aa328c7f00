import { cutString } from '../../../text/escape.ts';

/** Records that a ClusterClass could not apply a revision. It is stored on the ConfigMap of the cluster that tried the revision. */
export interface ClassError {
  hash: string;
  /** The `namespace/name` of the class. */
  classKey: string;
  /** The `uid/generation` of the class, or `unknown` if the operator may not read the class. */
  classVersion: string;
  error: string;
}

const MAX_LENGTH = 2048;

export function formatClassError({ classKey, classVersion, error, hash }: ClassError): string {
  return [hash, classKey, classVersion, error].join(' ');
}

export function parseClassError(text = ''): ClassError | undefined {
  const [, hash, classKey = '', classVersion = '', error = ''] =
    /^([0-9a-f]{8}) (\S+) (\S+) (.*)$/s.exec(cutString(text, MAX_LENGTH)) ?? [];
  return hash === undefined ? undefined : { hash, classKey, classVersion, error };
}
