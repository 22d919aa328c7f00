import { startPage } from './page.ts';
import { TASKS, type TaskName } from './tasks.ts';

if ('document' in globalThis) startPage();
else {
  const task = TASKS[self.name as TaskName] as (
    question: unknown,
    emit: (answer: unknown) => void,
  ) => unknown;
  self.onmessage = async ({ data }: MessageEvent<unknown>) => {
    try {
      await task(data, (answer) => self.postMessage(answer));
    } finally {
      // An undefined message signals that the task has finished.
      self.postMessage(undefined);
    }
  };
}
