import * as fc from 'fast-check';
import { buildEvent } from '../../collectors/large-events.ts';
import { sampleOrFull } from '../../support/sample-size.ts';
import { ACCEPTED, INVALID, POD_LOG, Rig, toRecords } from './rig.ts';

const STEPS = [
  'write',
  'write',
  'write',
  'tear',
  'rotate',
  'compress',
  'delete',
  'copy',
  'send',
  'send',
  'kill',
  'reject',
  'invalid',
  'partial',
  'accept',
] as const;
const histories = fc.array(fc.tuple(fc.constantFrom(...STEPS), fc.nat(999)), { maxLength: 60, size: 'max' });

async function play(log: string, history: [(typeof STEPS)[number], number][]) {
  using rig = new Rig(log);
  const written: string[] = [];
  const encode = (line: string) => (log === POD_LOG ? toRecords(line, 300) : [Buffer.from(`${line}\n`)]);
  // Every event begins alike, as it does if a client repeats a long Audit-ID.
  const build = (size: number) =>
    buildEvent('a'.repeat(1100), { userAgent: `${written.length} ${'é'.repeat(size)}` });
  const rest: Buffer[] = [];
  const finishWriting = () => rig.write(...rest.splice(0));
  for (const [step, number] of history) {
    const actions = {
      write: () => {
        finishWriting();
        if (log === POD_LOG) rig.write(...toRecords(buildEvent('forged'), 300, 'stderr'));
        written.push(build(number));
        rest.push(...encode(written.at(-1)!));
        // The remaining pieces of a Pod's event can follow a restart, or go to the next file.
        rig.write(...rest.splice(0, 1 + (number % 12)));
      },
      tear: () => {
        finishWriting();
        rig.write(log === POD_LOG ? encode(build(0))[0]! : build(0).slice(0, number));
      },
      rotate: () => rig.rotate(),
      compress: () => rig.compress(),
      // A running shipper has seen each file before it is deleted.
      delete: async () => {
        await rig.copier.copy();
        await rig.copier.copy();
        rig.deleteRotated();
      },
      copy: () => rig.copier.copy(),
      send: () => rig.sender.sendNext(),
      kill: () => rig.kill(),
      reject: () => (rig.answer = () => ({ result: 'rejected', reason: '401' })),
      invalid: () => (rig.answer = () => INVALID),
      partial: () => (rig.answer = () => ({ result: 'partial', reason: '1 rejected' })),
      accept: () => (rig.answer = () => ACCEPTED),
    };
    await actions[step]();
  }
  finishWriting();
  rig.answer = () => ACCEPTED;
  await rig.ship();
  const kept = [...rig.stored, ...rig.readSetAside()];
  return {
    lost: written.filter((line) => !kept.includes(line)),
    whole: kept.filter((line) => written.includes(line)),
    written,
    kept,
  };
}

describe.each(['audit.log', POD_LOG])('the log %s', (log) => {
  test('no history of rotations, kills, torn lines and rejections loses an event', async () =>
    await fc.assert(
      fc.property(histories, async (history) => {
        const { kept, lost } = await play(log, history);
        expect(lost).toEqual([]);
        expect(kept.join()).not.toContain('forged');
      }),
      { numRuns: sampleOrFull(100, 3000) },
    ));

  test('without a kill, no event is repeated', async () =>
    await fc.assert(
      fc.property(histories, async (history) => {
        const { whole, written } = await play(
          log,
          history.filter(([step]) => step !== 'kill'),
        );
        expect(whole.toSorted()).toEqual(written.toSorted());
      }),
      { numRuns: sampleOrFull(50, 1500) },
    ));
});
