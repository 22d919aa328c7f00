import { PASSWORD_NAME } from './passwords.ts';

/** This module finds the lines that may need redaction. It saves time, and decides nothing about what is removed. */

export const ERROR_MARK = /"message":/;
// eslint-disable-next-line no-restricted-syntax -- it consists of constants, and a test lints it
export const SECRET_MARK = new RegExp(
  String.raw`"message":|(?:env|command|args)["\\/]|=(?<=(?:command|cmd|key|sig|signature|${PASSWORD_NAME})=)|%3D(?<=${PASSWORD_NAME}%3D)|://|%3A%2F%2F|change-cause`,
  'i',
);

export function hasMark(text: string, keepsEnv: boolean): boolean {
  // The usual mark is found much faster by itself.
  return (!keepsEnv && text.includes('env":[')) || (keepsEnv ? ERROR_MARK : SECRET_MARK).test(text);
}

/** Returns a test for the lines of kube-apiserver's own format, which must be asked in their order. It needs no decoding of most lines. */
export function findCandidates(lines: Buffer, keepsEnv: boolean): (start: number, end: number) => boolean {
  const [findMessage, findBody, findQuery, findVerb] = [
    createFinder(lines, 'message'),
    createFinder(lines, 'Object":'),
    createFinder(lines, '?'),
    createFinder(lines, 'verb":"'),
  ];
  return (start, end) => {
    if (findMessage(start) < end) return true;
    if (keepsEnv) return false;
    const query = findQuery(start);
    return (
      findBody(start) < end ||
      (query < end && SECRET_MARK.test(lines.toString('latin1', query, Math.min(end, findVerb(query)))))
    );
  };
}

/** Returns a search that reads each byte once, as long as `start` does not decrease. After the last match, its result is beyond the end. */
export function createFinder(bytes: Buffer, text: string): (start: number) => number {
  const needle = Buffer.from(text);
  let found = -1;
  return (start) => (found >= start ? found : (found = bytes.indexOf(needle, start) >>> 0));
}
