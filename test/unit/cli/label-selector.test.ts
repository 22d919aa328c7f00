import { matchesSelector } from '../../../src/cli/commands/check/label-selector.ts';

const expression = (key: string, operator: string, ...values: string[]) => ({
  matchExpressions: [{ key, operator, values }],
});

test.each([
  [undefined, false],
  [{}, true],
  [{ matchLabels: { team: 'a', empty: '' } }, true],
  [{ matchLabels: { team: 'a', missing: '' } }, false],
  [expression('team', 'In', 'a', 'b'), true],
  [expression('team', 'In', 'b'), false],
  [expression('team', 'NotIn', 'a'), false],
  [expression('missing', 'NotIn', 'a'), true],
  [expression('empty', 'Exists'), true],
  [expression('missing', 'Exists'), false],
  [expression('empty', 'DoesNotExist'), false],
  [expression('missing', 'DoesNotExist'), true],
  [{ matchLabels: { team: 'a' }, ...expression('missing', 'Exists') }, false],
  // The CRD accepts these invalid selectors.
  [expression('team', 'NotIn'), false],
  [expression('team', 'Exists', 'a'), false],
  [expression('team', 'Equals', 'a'), false],
])('selector %j matches the labels team=a and empty=: %s', (selector, expected) => {
  expect(matchesSelector(selector, { metadata: { labels: { team: 'a', empty: '' } } })).toBe(expected);
});
