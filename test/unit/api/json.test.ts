import { at, isObject, getList, getNumber, getString } from '../../../src/api/json.ts';

const VALUE = { a: { text: 't', number: 1, list: [1], none: null }, list: [{ a: 1 }] };

test.each([
  ['an object', {}, true],
  ['a list', [], false],
  ['null', null, false],
  ['text', 'x', false],
  ['nothing', undefined, false],
])('isObject: %s', (_case, value, expected) => expect(isObject(value)).toBe(expected));

describe('at', () => {
  test.each([
    ['the root value', [], VALUE],
    ['a path', ['a', 'text'], 't'],
    ['null is a value', ['a', 'none'], null],
    ['a path through null', ['a', 'none', 'x'], undefined],
    ['a path through a string', ['a', 'text', 'length'], undefined],
    ['a list has no keys', ['list', '0'], undefined],
    ['a missing key', ['b', 'c'], undefined],
    ['an inherited property', ['a', 'constructor'], undefined],
    ['the __proto__ key', ['__proto__', 'toString'], undefined],
  ])('%s', (_case, path, expected) => expect(at(VALUE, ...path)).toEqual(expected));
});

test('getString, getNumber and getList ignore values of other types', () => {
  expect([getString(VALUE, 'a', 'text'), getString(VALUE, 'a', 'number')]).toEqual(['t', undefined]);
  expect([getNumber(VALUE, 'a', 'number'), getNumber(VALUE, 'a', 'text')]).toEqual([1, undefined]);
  expect([getList(VALUE, 'a', 'list'), getList(VALUE, 'a'), getList(VALUE, 'x')]).toEqual([[1], [], []]);
});
