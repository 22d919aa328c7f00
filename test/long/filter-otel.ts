import { compareFilter } from './filter/compare.ts';
import { assertFiltersUnparsable } from './filter/unparsable.ts';

/**
 * Compares the filter in a real OpenTelemetry Collector with our own evaluation. `node test/long/filter-otel.ts [N]` takes only every Nth
 * vector. The exit status is 1 on any difference.
 */
await assertFiltersUnparsable('otel');
process.exitCode = Number((await compareFilter('otel', Number(process.argv[2] ?? 1))) > 0);
