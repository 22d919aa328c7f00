import { getString } from '../../../api/json.ts';
import { copyString } from '../../../text/escape.ts';

const MAX_HEAD_LENGTH = 200;
const MAX_TAIL_LENGTH = 600;

/**
 * Quotes a condition of another program as `<reason>: <message>`, without the logs that can follow the message. Go puts the cause of an
 * error last, so a long message loses its middle.
 */
export function quoteCondition(reason: string, condition: unknown): string {
  const [paragraph = ''] = (getString(condition, 'message') ?? '').slice(0, 32_768).split('\n\n', 1);
  const message = paragraph.trim().replaceAll('\n', ' ').replace(/\.$/, '');
  if (message === '') return reason;
  const isLong = message.length > MAX_HEAD_LENGTH + MAX_TAIL_LENGTH;
  const shortened = isLong
    ? `${message.slice(0, MAX_HEAD_LENGTH)} … ${message.slice(-MAX_TAIL_LENGTH)}`
    : message;
  return copyString(`${reason}: ${shortened}`);
}
