import { isMap, isScalar, isSeq, visit, type YAMLSeq } from 'yaml';
import type { CommentedRule } from '../../analysis/presets/preset.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { createDocument, stringifyYaml } from './yaml.ts';

/** Lists longer than this are written with one item per line. */
const MAX_FLOW_LENGTH = 70;

export interface Comments {
  /** The comment at the top of the document. */
  heading: string;
  /** The comments to place above the rules, one per rule. */
  comments: readonly Pick<CommentedRule, 'why'>[];
}

/** Serializes `content` as YAML with a comment above each rule. `rulesAt` is the path to the rules. */
export function toCommentedYaml(
  content: object,
  rulesAt: readonly string[],
  { heading, comments }: Comments,
): string {
  const document = createDocument(content);
  document.commentBefore = formatComment(heading);
  const rules = document.getIn(rulesAt);
  if (isSeq(rules)) addRuleComments(rules, comments);
  visit(document, {
    Seq(_, seq) {
      if (isShort(seq)) seq.flow = true;
    },
  });
  return stringifyYaml(document, { flowCollectionPadding: false });
}

/** Spells out the core group as `group: ""`, because readers expect to see it. */
export function withExplicitCoreGroup({ rules = [], ...policy }: AuditPolicy): AuditPolicy {
  return {
    ...policy,
    rules: rules.map(({ resources, ...rule }) => ({
      ...rule,
      ...(resources === undefined
        ? {}
        : { resources: resources.map(({ group = '', ...entry }) => ({ group, ...entry })) }),
    })),
  };
}

function addRuleComments(rules: YAMLSeq, comments: Comments['comments']): void {
  for (const [i, item] of rules.items.entries()) {
    if (!isMap(item)) continue;
    item.commentBefore = formatComment(comments[i]?.why ?? '');
    item.spaceBefore = i > 0;
  }
}

function isShort(seq: YAMLSeq): boolean {
  const texts = seq.items.map((item) => (isScalar(item) ? String(item.value) : undefined));
  return texts.every((text) => text !== undefined) && texts.join(', ').length <= MAX_FLOW_LENGTH;
}

function formatComment(text: string): string {
  return text
    .split('\n')
    .map((line) => ` ${line}`)
    .join('\n');
}
