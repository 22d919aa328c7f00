import { toListTree, toObjectTree, tooDeep, type Reporter, type Path, type Tree } from './tree.ts';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[^\s",:[\]{}]+|[[\]{}]/g;

/** Reports whether kube-apiserver treats the text as JSON: it starts with `{` after any whitespace (apimachinery's `IsJSONBuffer`). */
export function looksLikeJson(text: string): boolean {
  return /^[\t-\r \u0085\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]*\{/.test(text);
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Parses valid JSON while tracking positions and duplicate keys, which `JSON.parse` would lose.
 * @throws ParseError if the nesting exceeds `maxDepth`
 */
export function readJson(text: string, maxDepth: number, reporter: Reporter): Tree {
  const tokens = text.matchAll(TOKEN);
  const next = (): RegExpExecArray => {
    const { value, done } = tokens.next();
    if (done === true) throw new TypeError('not JSON');
    return value;
  };
  const read = ({ 0: token, index: start }: RegExpExecArray, path: Path): Tree => {
    if (token !== '[' && token !== '{') return { value: parseScalar(token), start, keyStart: start };
    if (path.length >= maxDepth) throw tooDeep(maxDepth, start);
    if (token === '[') {
      const items: Tree[] = [];
      for (let item = next(); item[0] !== ']'; item = next()) items.push(read(item, [...path, items.length]));
      return toListTree(items, start);
    }
    const fields: [string, Tree][] = [];
    for (let key = next(); key[0] !== '}'; key = next()) {
      const name = String(parseScalar(key[0]));
      fields.push([name, { ...read(next(), [...path, name]), keyStart: key.index }]);
    }
    return toObjectTree(fields, start, path, reporter);
  };
  return read(next(), []);
}

/** Lone surrogates become U+FFFD, as in Go. */
function parseScalar(token: string): unknown {
  const value: unknown = JSON.parse(token);
  return typeof value === 'string' ? value.toWellFormed() : value;
}
