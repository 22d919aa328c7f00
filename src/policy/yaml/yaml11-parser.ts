import { syntaxError, tooDeep, type Reporter } from './tree.ts';
import { Scanner, type Token } from './yaml11-scanner.ts';

/** A YAML syntax node. `tag` is empty for untagged scalars. */
export type Node =
  | { kind: 'scalar'; text: string; isPlain: boolean; tag: string; start: number }
  | { kind: 'list'; items: Node[]; start: number }
  | { kind: 'map'; fields: (readonly [key: Node, value: Node])[]; start: number }
  /** `target` is the node that the alias refers to. It is set only if that node is fully defined before the alias. */
  | { kind: 'alias'; start: number; target: Node | undefined };

const CORE_TAG_PREFIX = 'tag:yaml.org,2002:';
const VERSION = /^%YAML[ \t]+0?1\.0?1[ \t]*(?:#.*)?$/;
const TAG_PREFIX = /^%TAG[ \t]+(!(?:[\w-]*!)?)[ \t]+([\w;/?:@&=+$,.!~*'()[\]-]+)(?:[ \t]+(?:#.*)?)?$/;

/**
 * Parses one document as yaml.v2 does.
 * @throws ParseError on invalid syntax, including trailing content that yaml.v2 would ignore
 */
export function parseYaml11(text: string, maxDepth: number, reporter: Reporter): Node {
  return new Parser(text, maxDepth, reporter).document();
}

class Parser {
  readonly #scanner: Scanner;
  readonly #maxDepth: number;
  readonly #anchors = new Map<string, { node?: Node }>();
  readonly #prefixes = new Map([
    ['!', '!'],
    ['!!', CORE_TAG_PREFIX],
  ]);

  constructor(text: string, maxDepth: number, reporter: Reporter) {
    this.#scanner = new Scanner(text, maxDepth, reporter);
    this.#maxDepth = maxDepth;
  }

  document(): Node {
    if (this.#is('directive')) this.#directives();
    if (this.#is('document')) this.#scanner.take();
    const root = this.#is('eof') ? this.#empty() : this.#node(0, true);
    if (!this.#is('eof'))
      throw this.#error('unexpected text after the value: does its indentation match the previous lines?');
    return root;
  }

  #directives(): void {
    const seen = new Set<string>();
    while (this.#is('directive')) {
      const { text, start } = this.#scanner.take();
      const [, handle, prefix] = TAG_PREFIX.exec(text) ?? [];
      const name = handle ?? '%YAML';
      if ((handle === undefined && !VERSION.test(text)) || seen.has(name))
        throw syntaxError('the only directives that Kubernetes supports are one "%YAML 1.1" and %TAG', start);
      seen.add(name);
      if (handle !== undefined && prefix !== undefined) this.#prefixes.set(handle, prefix);
    }
    if (!this.#is('document')) throw this.#error('a line "---" must follow the % directives');
  }

  #is(...types: Token['type'][]): boolean {
    return types.includes(this.#scanner.peek().type);
  }

  #error(message: string): Error {
    return syntaxError(message, this.#scanner.peek().start);
  }

  #empty(start = this.#scanner.peek().start, tag = ''): Node {
    return { kind: 'scalar', text: '', isPlain: true, tag, start };
  }

  /** @param isBlock whether a block collection may start here. After a key, a sequence may also start at the key's own column. */
  #node(depth: number, isBlock: boolean, isAfterKey = false): Node {
    if (this.#is('alias')) {
      const { start, text } = this.#scanner.take();
      return { kind: 'alias', start, target: this.#anchors.get(text.slice(1))?.node };
    }
    const anchored: { node?: Node } = {};
    anchored.node = this.#value(depth, isBlock, isAfterKey, anchored);
    return anchored.node;
  }

  /** @param anchored the entry in the anchor table that will receive this value, if the value has an anchor */
  #value(depth: number, isBlock: boolean, isAfterKey: boolean, anchored: { node?: Node }): Node {
    let tag = '';
    const { start: propertyStart } = this.#scanner.peek();
    const seen = new Set<string>();
    while (this.#is('anchor', 'tag') && !seen.has(this.#scanner.peek().type)) {
      const property = this.#scanner.take();
      seen.add(property.type);
      if (property.type === 'tag') tag = this.#tag(property);
      else this.#anchors.set(property.text.slice(1), anchored);
    }
    const { type, start, text } = this.#scanner.peek();
    if (type === 'plain' || type === 'quoted') {
      this.#scanner.take();
      return { kind: 'scalar', text, isPlain: type === 'plain', tag, start };
    }
    const isList = type === '[' || (isBlock && type === 'list') || (isAfterKey && type === 'item');
    if (isList || type === '{' || (isBlock && type === 'map')) {
      if (depth >= this.#maxDepth) throw tooDeep(this.#maxDepth, start);
      if (type !== 'item') this.#scanner.take();
      if (type === '[') return { kind: 'list', items: this.#flowItems(depth + 1, start), start };
      if (isList) return { kind: 'list', items: this.#items(depth + 1, type === 'item'), start };
      return {
        kind: 'map',
        fields: type === '{' ? this.#flowFields(depth + 1, start) : this.#fields(depth + 1),
        start,
      };
    }
    if (seen.size === 0) throw this.#error('a value is missing here');
    return this.#empty(propertyStart, tag);
  }

  #tag({ text, start }: Token): string {
    if (text.startsWith('!<')) return text.slice(2, -1);
    const [, handle = '!', suffix = ''] = /^(![\w-]*!|!)(.*)$/.exec(text) ?? [];
    const prefix = this.#prefixes.get(handle);
    if (suffix === '') return '!';
    if (prefix === undefined) throw syntaxError(`no %TAG directive defines the tag ${handle}`, start);
    return prefix + suffix;
  }

  #items(depth: number, isAtKey: boolean): Node[] {
    const items: Node[] = [];
    while (this.#is('item')) {
      const { start } = this.#scanner.take();
      const isMissing = this.#is('item', 'end') || (isAtKey && this.#is('key', 'value'));
      items.push(isMissing ? this.#empty(start) : this.#node(depth, true));
    }
    if (isAtKey) return items;
    if (!this.#is('end'))
      throw this.#error('a list entry must begin with "- ", aligned with the previous entry');
    this.#scanner.take();
    return items;
  }

  #fields(depth: number): [Node, Node][] {
    const fields: [Node, Node][] = [];
    const part = (type: 'key' | 'value'): Node => {
      if (!this.#is(type)) return this.#empty();
      const { start } = this.#scanner.take();
      return this.#is('key', 'value', 'end') ? this.#empty(start + 1) : this.#node(depth, true, true);
    };
    while (this.#is('key')) fields.push([part('key'), part('value')]);
    if (!this.#is('end')) throw this.#error('all fields of an object need a key and the same indentation');
    this.#scanner.take();
    return fields;
  }

  #flowItems(depth: number, start: number): Node[] {
    return this.#flow(']', start, () => {
      if (!this.#is('key')) return this.#node(depth, false);
      const { start } = this.#scanner.peek();
      if (depth >= this.#maxDepth) throw tooDeep(this.#maxDepth, start);
      return { kind: 'map', fields: [this.#flowField(depth + 1, ']')], start };
    });
  }

  #flowFields(depth: number, start: number): [Node, Node][] {
    return this.#flow('}', start, () =>
      this.#is('key') ? this.#flowField(depth, '}') : [this.#node(depth, false), this.#empty()],
    );
  }

  #flow<Part>(end: ']' | '}', start: number, read: () => Part): Part[] {
    const parts: Part[] = [];
    while (!this.#is(end)) {
      if (parts.length > 0) {
        const next = this.#scanner.peek();
        if (next.type === 'key' && next.text === '?')
          throw syntaxError('a string with "?" needs quotes inside brackets', next.start);
        if (!this.#is(','))
          throw syntaxError('the bracket is not closed, or a "," is missing between its entries', start);
        this.#scanner.take();
        if (this.#is(end)) break;
      }
      parts.push(read());
    }
    this.#scanner.take();
    return parts;
  }

  #flowField(depth: number, end: ']' | '}'): [Node, Node] {
    this.#scanner.take();
    const key = this.#is('value', ',', end) ? this.#empty() : this.#node(depth, false);
    if (!this.#is('value')) return [key, this.#empty()];
    const { start } = this.#scanner.take();
    return [key, this.#is(',', end) ? this.#empty(start + 1) : this.#node(depth, false)];
  }
}
