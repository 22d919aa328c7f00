import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

const BUILT_INS =
  'Array, Boolean, Buffer, JSON, Map, Math, Number, Object, Promise, RegExp, Set, String, Symbol';

/**
 * Jest runs each file in a `vm` context, where every read of a global variable passes through an interceptor that V8 cannot optimize.
 * Declaring the built-ins as constants of the context bypasses the interceptor.
 */
export default class extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
  }
}
