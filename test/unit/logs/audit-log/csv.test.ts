import * as fc from 'fast-check';
import { splitCsvRow } from '../../../../src/logs/audit-log/json-text.ts';
import { csv } from '../../../corpus/logs/text.ts';

const text = fc.string({ unit: fc.constantFrom('a', ',', '"', ' ', '{'), maxLength: 8 });

test('splitting a CSV row returns the original cells', async () => {
  await fc.assert(
    fc.property(fc.array(text, { minLength: 1 }), (cells) => {
      expect(splitCsvRow(csv(cells, []).slice(0, -1), ',')).toEqual(cells);
    }),
  );
});

test('splitting a CSV row with unbalanced quotes returns at most one more cell than the number of commas', async () => {
  await fc.assert(
    fc.property(text, (row) => {
      expect(splitCsvRow(row, ',').length).toBeLessThanOrEqual(row.split(',').length);
    }),
  );
});
