import { readFile, writeFile } from 'node:fs/promises';
import { hasCode } from '../test/control-plane/error-code.ts';
import type { BenchResult, EditResult } from './result.ts';

type Result = BenchResult | EditResult;

/** A file with the results of several sizes. It is written after each run, so that an interrupted series keeps its results. */
export class SeriesFile {
  readonly #json: string;

  constructor(json: string) {
    this.#json = json;
  }

  /** Adds a result, or replaces an earlier one of the same part and size. */
  async put(result: Result): Promise<void> {
    const results = mergeResults(await this.#read(), result);
    await writeFile(this.#json, `${JSON.stringify(results, null, 1)}\n`);
  }

  async #read(): Promise<Result[]> {
    try {
      return JSON.parse(await readFile(this.#json, 'utf8')) as Result[];
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return [];
      throw error;
    }
  }
}

/**
 * Returns the deliveries followed by the edits, each sorted by size. The new result replaces an earlier result for the same part and size.
 */
function mergeResults(before: readonly Result[], result: Result): Result[] {
  return [...before.filter((each) => compareResults(each, result) !== 0), result].sort(compareResults);
}

function compareResults(a: Result, b: Result): number {
  const getPart = (result: Result) => ('part' in result ? `edit ${result.options.target}` : '');
  return getPart(a).localeCompare(getPart(b)) || a.options.clusters - b.options.clusters;
}
