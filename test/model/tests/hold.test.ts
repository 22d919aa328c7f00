import { Scenario } from '../scenario.ts';
import { printStatus } from '../status.ts';

test('the resume command that status prints covers all held copies', () =>
  Scenario.play({ edge: {}, pay: { namespace: 'other' } }, async (s) => {
    s.model.edit('p', { propagation: 'Hold' });
    s.edit('B');
    await s.pass(2);
    expect((await printStatus(s.model)).match(/kubectl audit-policy resume [^"\n]*/g)).toEqual([
      'kubectl audit-policy resume -A p',
    ]);
  }));
