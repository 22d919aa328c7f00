import { getString } from '../../../api/json.ts';
import { copyString } from '../../../text/escape.ts';

const MAX_HEAD_LENGTH = 200;
const MAX_TAIL_LENGTH = 600;

/**
 * Formats another controller's condition as `<reason>: <message>`. Long messages are cut in the middle, because Go errors end with the root
 * cause. The Helm logs that Flux appends after a blank line are dropped.
 * https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/internal/reconcile/release.go#L279
 */
export function quoteCondition(reason: string, condition: unknown): string {
  const [paragraph = ''] = (getString(condition, 'message') ?? '').slice(0, 32_768).split('\n\n', 1);
  const message = dropRepeatedCauses(paragraph.trim().split('\n')).join(' ').replace(/\.$/, '');
  if (message === '') return reason;
  const isLong = message.length > MAX_HEAD_LENGTH + MAX_TAIL_LENGTH;
  const shortened = isLong
    ? `${message.slice(0, MAX_HEAD_LENGTH)} … ${message.slice(-MAX_TAIL_LENGTH)}`
    : message;
  return copyString(`${reason}: ${shortened}`);
}

/** Cluster API lists `* <condition>: <cause>` for each condition that it summarizes, even if they all have the same cause. */
function dropRepeatedCauses(lines: readonly string[]): string[] {
  const seen = new Set<string>();
  return lines.filter((line) => {
    const [, cause] = /^\s*\* [^:]+: (.+)/.exec(line) ?? [];
    if (cause === undefined) return true;
    const isRepeated = seen.has(cause);
    seen.add(cause);
    return !isRepeated;
  });
}
