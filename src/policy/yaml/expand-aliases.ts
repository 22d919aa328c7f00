import { syntaxError, tooDeep, ParseError } from './tree.ts';
import type { Node } from './yaml11-parser.ts';

/** The maximum number of characters that alias expansion may add. Each node counts as one extra character. */
const MAX_ADDED_CHARACTERS = 100_000;

/**
 * Replaces each alias with the value of its anchor.
 * @throws ParseError if an anchor is missing or the result is too large
 */
export function expandAliases(root: Node, maxDepth: number): Node {
  let added = 0;
  const expand = (node: Node, depth: number, isAdded: boolean): Node => {
    if (isAdded) added += 1 + (node.kind === 'scalar' ? node.text.length : 0);
    if (added > MAX_ADDED_CHARACTERS)
      throw new ParseError('TooLarge', 'the aliases expand to too much data', node.start);
    if (depth > maxDepth) throw tooDeep(maxDepth, node.start);
    const inner = (part: Node) => expand(part, depth + 1, isAdded);
    switch (node.kind) {
      case 'scalar':
        return node;
      case 'list':
        return { ...node, items: node.items.map(inner) };
      case 'map':
        return { ...node, fields: node.fields.map(([key, value]) => [inner(key), inner(value)]) };
      case 'alias':
        if (node.target === undefined) throw syntaxError('the alias has no anchor before it', node.start);
        return expand(node.target, depth, true);
    }
  };
  return expand(root, 0, false);
}
