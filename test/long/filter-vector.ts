import { compareFilter } from './filter/compare.ts';
import { assertFiltersUnparsable } from './filter/unparsable.ts';

/**
 * Compares the filter, run by the library of Vector's language, with our own evaluation.
 * `node test/long/filter-vector.ts [N]` takes only every Nth test vector. The exit status is 1 on any difference.
 */
await assertFiltersUnparsable('vector');
process.exitCode = Number((await compareFilter('vector', Number(process.argv[2] ?? 1))) > 0);
