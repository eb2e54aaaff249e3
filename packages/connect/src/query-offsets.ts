/** An offset covers only the rows of its own query. Another query can have further rows before it, which the source would skip. */
import { createHash } from 'node:crypto';
import type { SourcePosition } from './connector.js';
import { ConfigError } from './errors.js';
import type { OptionRow, OptionsOf } from './options/option.js';

const KEEPS_OFFSET = 'query.change.keeps.offset';
const HASH_LENGTH = 8;
const REMEDY = `To read all rows, stop the connector, delete its offsets, and resume it. To continue at the offset, set ${KEEPS_OFFSET}=true.`;

export const queryChangeOption: { readonly [KEEPS_OFFSET]: OptionRow & { readonly type: 'BOOLEAN' } } = {
  [KEEPS_OFFSET]: {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether the source continues at the offset of another query, column or pointer, and so skips the rows before that offset. Otherwise the task fails.',
  },
};

/**
 * Returns the member that ties offsets to the query. It is a hash, because a query can contain a secret. Offsets of users and of other
 * connectors have none, and fit any query.
 * @throws ConfigError if the stored offset belongs to another query
 */
export function queryStamp(query: string, stored: SourcePosition | null, options: OptionsOf<typeof queryChangeOption>): SourcePosition {
  const hash = createHash('sha256').update(query).digest('base64url').slice(0, HASH_LENGTH);
  if ((stored?.['query_hash'] ?? hash) === hash || options[KEEPS_OFFSET]) return { query_hash: hash };
  throw new ConfigError(
    `The query has changed, so the stored offset would skip the earlier rows that only the new query returns. ${REMEDY}`,
  );
}

/**
 * An offset is a value of the column or pointer that an option names, and says nothing about the values of another one.
 * @param stored what the offset names. Those of users and of other connectors name nothing, and fit any value of the option.
 * @throws ConfigError if the stored offset belongs to another column or pointer
 */
export function checkFollowed(
  option: string,
  stored: SourcePosition[string] | undefined,
  current: string,
  options: OptionsOf<typeof queryChangeOption>,
): void {
  if ((stored ?? current) === current || options[KEEPS_OFFSET]) return;
  throw new ConfigError(`${option} has changed from "${stored}" to "${current}", so the stored offset could skip rows. ${REMEDY}`);
}
