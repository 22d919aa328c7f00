import type { Command } from 'commander';
import { EXIT, VERSION, type Finish, type Io } from '../io.ts';

export function addVersion(program: Command, io: Io, finish: Finish): void {
  program
    .command('version')
    .description('Print the version of this program.')
    .action(() => {
      io.out(`${VERSION}\n`);
      finish(EXIT.ok);
    });
}
