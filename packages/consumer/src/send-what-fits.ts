/**
 * Writes the copy of a failed record. Its headers can make it too large for the producer or the topic, and a record whose dead letter
 * cannot be written would stop its partition for ever. Only the broker knows the limit, so each attempt leaves out more.
 */
import { ErrorCode, type RecordHeader } from '@millrace/protocol/internal';

export interface LetterParts {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: RecordHeader[];
}

export interface Letter extends Omit<LetterParts, 'headers'> {
  readonly headers: readonly RecordHeader[];
  /** Begins the names of the added headers. */
  readonly prefix: string;
  /** Added headers that say where the original is, and why it failed. */
  readonly origin: Readonly<Record<string, unknown>>;
  readonly reason: Readonly<Record<string, unknown>>;
  /** The part of `origin` that is left out last. */
  readonly essential?: Readonly<Record<string, unknown>>;
}

/** An error can quote the whole record. */
const MAX_TEXT_LENGTH = 4096;
const SHORT_TEXT_LENGTH = 200;
const encoder = new TextEncoder();

/**
 * @param needsValue the copy is of no use without the whole original
 * @returns what was left out, '' for nothing; null if `needsValue` is true and the original does not fit
 * @throws what `send` throws
 */
export async function sendWhatFits(
  letter: Letter,
  send: (parts: LetterParts) => Promise<unknown>,
  needsValue: boolean = false,
): Promise<string | null> {
  const { key, value, headers, prefix, origin, reason, essential } = letter;
  const added = (texts: Letter['origin'], maxLength: number = MAX_TEXT_LENGTH): RecordHeader[] =>
    Object.entries(texts).map(([name, text]) => ({ key: prefix + name, value: encoder.encode(shortened(textOf(text), maxLength)) }));
  const whole = (omitted: string, more: RecordHeader[]): [string, LetterParts] => [omitted, { key, value, headers: [...headers, ...more] }];
  // An empty value, because null would delete the key in a compacted topic.
  const part = (omitted: string, keptKey: Uint8Array | null, kept: readonly RecordHeader[]): [string, LetterParts] => [
    omitted,
    { key: keptKey, value: new Uint8Array(0), headers: [...kept, ...added(origin), ...added({ ...reason, omitted }, SHORT_TEXT_LENGTH)] },
  ];
  const attempts = [
    () => whole('', added({ ...origin, ...reason })),
    () => whole('long error messages', [...added(origin), ...added(reason, SHORT_TEXT_LENGTH)]),
    () => whole('the error', added(origin)),
    ...(essential === undefined ? [] : [() => whole('the error and most of the origin', added(essential))]),
    () => whole('the error and the origin', []),
    ...(needsValue ? [] : [() => part('value', key, headers), () => part('key, value, headers', key && new Uint8Array(0), [])]),
  ];
  for (const [index, attempt] of attempts.entries()) {
    const [omitted, parts] = attempt();
    try {
      await send(parts);
      return omitted;
    } catch (error) {
      if (!isTooLarge(error) || (!needsValue && index === attempts.length - 1)) throw error;
    }
  }
  return null;
}

/** Applications can throw any value, also one that `String` refuses. */
export function textOf(value: unknown): string {
  try {
    return String(value);
  } catch {
    return Object.prototype.toString.call(value);
  }
}

/** Leaves out the middle, because a stack has its frames after the message. */
function shortened(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength / 2)}…${text.slice(1 - maxLength / 2)}` : text;
}

/** The errors of other Kafka clients have Kafka's code too. */
export function isTooLarge(error: unknown): boolean {
  const code = (error as { readonly code?: unknown } | null)?.code;
  return code === ErrorCode.MESSAGE_TOO_LARGE || code === ErrorCode.RECORD_LIST_TOO_LARGE;
}
