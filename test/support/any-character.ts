import * as fc from 'fast-check';

const FIRST_SURROGATE = 0xd800;
const SURROGATES = 0x800;

/**
 * Generates any character, like fast-check's `unit: 'binary'`. That option first builds a table of all characters, which costs each test
 * file a second and 180 MB.
 */
export const anyCharacter = fc.integer({ min: 0, max: 0x10ffff - SURROGATES }).map(
  (index) => String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES),
  (text) => {
    const code = typeof text === 'string' && /^\P{Cs}$/su.test(text) ? text.codePointAt(0) : undefined;
    if (code === undefined) throw new Error('it is not one character');
    return code < FIRST_SURROGATE ? code : code - SURROGATES;
  },
);
