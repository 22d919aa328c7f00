import { tmpdir } from 'node:os';
import { go } from './go.ts';

export interface DownloadedModule {
  /** Folder with the module's files, read-only. */
  dir: string;
  /** The path of the module's go.mod. */
  goMod: string;
}

/** Downloads a Go module with the `go` command, which verifies it with the checksum database. Rejects with Go's message. */
export async function downloadModule(path: string, version: string): Promise<DownloadedModule> {
  // Runs outside any module, so that the go.mod of the current folder has no effect.
  const answer: unknown = JSON.parse(
    await go(['mod', 'download', '-json', `${path}@${version}`], { cwd: tmpdir() }),
  );
  if (typeof answer === 'object' && answer !== null && 'Dir' in answer && 'GoMod' in answer) {
    const { Dir, GoMod } = answer;
    if (typeof Dir === 'string' && typeof GoMod === 'string') return { dir: Dir, goMod: GoMod };
  }
  throw new Error(`go mod download ${path}@${version} gave no folder`);
}
