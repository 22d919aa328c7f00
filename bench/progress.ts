/** Reports progress on the terminal. */
export interface Progress {
  step(text: string): void;
  /** Overwrites the same line on a terminal, and otherwise prints a line every 10%. */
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
