import { toExampleFile } from './example.ts';

/** Findings that involve several rules. Each `#` marks a position for a comment. */
export const COMBINED_FINDINGS: [id: string, rules: string][] = [
  ['AP035', '- level: Metadata #\n  resources: [{group: coordination.k8s.io}]\n- level: Metadata #\n'],
  ['AP011', '- level: Metadata #\n- level: None #\n  users: [a]\n- level: None #\n  users: [b]\n'],
  ['AP033', '- level: Request #\n  resources: [{resources: [pods]}]\n- level: Request #\n'],
  [
    'AP050',
    '- level: None #\n  users: [a]\n- level: Metadata #\n  resources: [{resources: [secrets]}]\n- level: Metadata\n',
  ],
  [
    'AP021',
    '- level: RequestResponse #\n  users: [a]\n- level: Metadata #\n  resources: [{resources: [secrets]}]\n',
  ],
];

/** Returns one policy per marked position with a comment only there, plus one policy with comments at every position. */
export function addIgnoreComments(id: string, rules: string): string[] {
  const comment = `# lint-ignore: ${id} a reason`;
  const single = [...rules.matchAll(/#/g)].map(
    ({ index }) => rules.slice(0, index) + comment + rules.slice(index + 1),
  );
  return [...single, rules.replaceAll('#', comment)].map((text) => toExampleFile(`rules:\n${text}`));
}
