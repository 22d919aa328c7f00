/** Reports the progress to a user at the terminal. */
export interface Progress {
  step(text: string): void;
  /** On a terminal, overwrites its own line. Elsewhere, prints a line for each tenth. */
  count(text: string, done: number, all: number): void;
}

export function createProgress(stream: NodeJS.WriteStream): Progress {
  let isOpen = false;
  const write = (text: string): void => {
    stream.write(text);
  };
  return {
    step(text) {
      write(`${isOpen ? '\n' : ''}${text}\n`);
      isOpen = false;
    },
    count(text, done, all) {
      const tenth = Math.max(1, Math.floor(all / 10));
      if (stream.isTTY) {
        write(`\r${text}: ${done} of ${all}`);
        isOpen = done < all;
        if (!isOpen) write('\n');
      } else if (done % tenth === 0 || done === all) {
        write(`${text}: ${done} of ${all}\n`);
      }
    },
  };
}
