/** Without a schema, Connect has no decimals, so a fraction becomes a double. The log says when that loses digits. */
import { JsonData, type Data } from '@millrace/connect';
import type { Logger } from '@millrace/platform';
import { JsonNumber } from '@millrace/text';

const data = new JsonData({ isNumeric: true, usesDefaults: false });

/** Takes a result of `parseJsonKeepingDigits`. */
export type JsonReader = (json: unknown) => Data;

/** The reader warns only once, because a service that sends such a number sends it in most records. */
export function jsonReader(logger: Logger, formatOption: string): JsonReader {
  let hasWarned = false;
  return (json) => {
    const pointer = hasWarned ? null : inexactPointerOf(json);
    if (pointer !== null) {
      hasWarned = true;
      logger.warn(`a number is rounded to a 64-bit float. Set ${formatOption}=string to keep all digits`, {
        pointer: pointer.slice(0, 200),
      });
    }
    return data.fromJson(null, json);
  };
}

function inexactPointerOf(json: unknown): string | null {
  if (json instanceof JsonNumber) return '';
  if (typeof json !== 'object' || json === null) return null;
  for (const [name, member] of Object.entries(json)) {
    const rest = inexactPointerOf(member);
    if (rest !== null) return `/${name}${rest}`;
  }
  return null;
}
