import * as fc from 'fast-check';
import { LineFramer } from '../../../../src/logs/audit-log/line-framer.ts';

test('the line framer preserves every byte and ends each block on a line boundary, regardless of how the input is chunked', async () => {
  const chunks = fc.array(fc.string({ unit: fc.constantFrom('a', 'b', '\n', '\r'), maxLength: 6 }));
  await fc.assert(
    fc.property(chunks, (texts) => {
      const blocks: string[] = [];
      const framer = new LineFramer({
        lines: (block) => blocks.push(block.toString()),
        skippedLine: (message) => blocks.push(message),
      });
      for (const text of texts) framer.push(Buffer.from(text));
      expect(blocks.join('')).toBe(texts.join('').slice(0, texts.join('').lastIndexOf('\n') + 1));
      expect(blocks.filter((block) => block !== '' && !block.endsWith('\n'))).toEqual([]);
      framer.end();
      expect(blocks.join('')).toBe(texts.join(''));
    }),
  );
});
