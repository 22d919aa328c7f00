import { copyString } from '../../text/escape.ts';
import { formatList } from '../../text/format.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileUsers } from './people.ts';

const MAX_NAMES = 5;
const MAX_NAME_LENGTH = 200;

/** Collects the names that `--user` misses only by their capitals. For Kubernetes they are other users, so their events are not selected. */
export class OtherCapitals {
  readonly #names = new Set<string>();
  readonly #matches: ReturnType<typeof compileUsers>;
  readonly #matchesInLowerCase: ReturnType<typeof compileUsers>;

  constructor(users: readonly string[]) {
    this.#matches = compileUsers(users);
    this.#matchesInLowerCase = compileUsers(users.map((user) => user.toLowerCase()));
  }

  add({ identities }: LoggedRequest): void {
    if (this.#names.size === MAX_NAMES) return;
    const lowered = identities.map(({ isPerson, names }) => ({
      isPerson,
      names: names.map((name) => name.toLowerCase()),
    }));
    const [name] = identities[lowered.findIndex(this.#matchesInLowerCase)]?.names ?? [];
    if (name !== undefined && !identities.some(this.#matches))
      this.#names.add(copyString(name.slice(0, MAX_NAME_LENGTH)));
  }

  describe(): string {
    const names = [...this.#names].map((name) => JSON.stringify(name));
    if (names.length === 0) return '';
    return `--user misses ${formatList(names)} only by the letter case. Repeat --user with that spelling to include those requests.`;
  }
}
