import { LEFTOVER, PASSAGES } from './passages.ts';

/** Where a version is published. */
export interface Release {
  /** The repository's owner and name, with a slash between them. */
  readonly repository: string;
  /** The repository's web address. */
  readonly url: string;
  /** The image's repository, without a tag. */
  readonly image: string;
  /** The registry's folder of charts, without `oci://`. */
  readonly charts: string;
  readonly version: string;
}

const FIELD = /<(repository|url|image|charts|version)>/g;

/** Returns the registry to which the release workflow pushes the image and the charts. Throws if the workflow uses other addresses. */
export function findRegistry(workflow: string): string {
  const [, registry] =
    /"image=(\S+)\/\$\{GITHUB_REPOSITORY,,\}"\s+echo "charts=\1\/\$\{GITHUB_REPOSITORY_OWNER,,\}\/charts"/.exec(
      workflow,
    ) ?? [];
  if (registry === undefined)
    throw new Error(
      'release.yml has new addresses for the image or the charts. Update tools/release/switch-guides.ts.',
    );
  return registry;
}

/** Returns the addresses that the release workflow uses in this repository. Registries accept only lower-case names. */
export function locateRelease(
  repository: string,
  version: string,
  serverUrl: string,
  registry: string,
): Release {
  const [, owner] = /^([a-z\d][\w-]*)\/[a-z\d][\w.-]*(?<!\.git)$/.exec(repository.toLowerCase()) ?? [];
  if (owner === undefined || repository === 'OWNER/REPO')
    throw new Error(
      `"${repository}" is not a repository's name. Pass its owner and name, such as example/audit-policy-operator.`,
    );
  return {
    repository,
    url: `${serverUrl}/${repository}`,
    image: `${registry}/${repository.toLowerCase()}`,
    charts: `${registry}/${owner}/charts`,
    version,
  };
}

/** Returns a pattern for these texts, with any value in their fields and any padding in their tables. */
export function toPassagePattern(...texts: string[]): RegExp {
  const sources = texts.map((text) =>
    text
      .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
      .replace(/ +/g, ' +')
      .replace(FIELD, '[\\w.:/+-]+'),
  );
  return new RegExp(sources.join('|'), 'g');
}

/**
 * Returns the new text of each file that references the release, and dates the version in the changelog. The files may already reference
 * another release. Throws an error that lists every missing passage, and every line that still needs a switch.
 * @param date as YYYY-MM-DD
 */
export function switchGuides(
  read: (file: string) => string,
  release: Release,
  date: string,
): Map<string, string> {
  const files = new Map(Object.keys(PASSAGES).map((file) => [file, read(file)]));
  const problems: string[] = [];
  const replace = (file: string, pattern: RegExp, expected: string, replacement: string): void => {
    const text = files.get(file) ?? '';
    if (text.search(pattern) === -1) problems.push(`${file} does not contain: ${expected}`);
    files.set(
      file,
      text.replace(pattern, () => replacement),
    );
  };
  for (const [file, passages] of Object.entries(PASSAGES))
    for (const { after, before = after } of passages) {
      const filled = after.replace(FIELD, (_, name: keyof Release) => release[name]);
      replace(file, toPassagePattern(before, after), before, filled);
    }
  const heading = `## ${release.version}`;
  const anyState = new RegExp(`^${toPassagePattern(heading).source}( \\(.*\\))?$`, 'm');
  replace('CHANGELOG.md', anyState, heading, `${heading} (${date})`);
  // The changelog's entries describe earlier versions.
  for (const [file, text] of files)
    for (const line of file === 'CHANGELOG.md' ? [] : text.split('\n'))
      if (LEFTOVER.test(line)) problems.push(`${file} has a line that no passage switches: ${line}`);
  if (problems.length > 0)
    throw new Error(
      [...problems, 'Restore each passage, or put its new wording into tools/release/passages.ts.'].join(
        '\n',
      ),
    );
  return files;
}
