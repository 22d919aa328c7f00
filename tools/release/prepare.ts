import { readFileSync, writeFileSync } from 'node:fs';
import { Command } from 'commander';
import { findRegistry, locateRelease, switchGuides } from './switch-guides.ts';

const read = (file: string) => readFileSync(file, 'utf8');

const program = new Command('npm run prepare-release --')
  .description(
    'Points the guides and examples at the published files of this version, and dates the changelog.',
  )
  .argument('<repository>', 'the repository that publishes the release, as OWNER/REPO')
  .option('--registry <host>', "use this registry instead of the release workflow's")
  .option('--server-url <url>', 'use this server for the repository and its releases', 'https://github.com')
  .parse();

function planChanges(): Map<string, string> {
  const { registry = findRegistry(read('.github/workflows/release.yml')), serverUrl } = program.opts<{
    registry?: string;
    serverUrl: string;
  }>();
  const { version } = JSON.parse(read('package.json')) as { version: string };
  const release = locateRelease(program.args[0] ?? '', version, serverUrl, registry);
  return switchGuides(read, release, new Date().toISOString().slice(0, 10));
}

function planChangesOrExit(): Map<string, string> {
  try {
    return planChanges();
  } catch (error) {
    return program.error(`No file was changed.\n${error instanceof Error ? error.message : String(error)}`);
  }
}

for (const [file, text] of planChangesOrExit()) {
  if (text === read(file)) continue;
  writeFileSync(file, text);
  console.log(`Changed ${file}`);
}
console.log('The guides reference this release. Review the changes with "git diff", and commit them.');
