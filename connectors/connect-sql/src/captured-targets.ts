/**
 * A sink that writes to the table from which its records come would undo the application's updates, and each write would become a new record.
 * Names cannot show that, because a copy on another server has the same ones. So the source identifies its server in a header.
 */
import { ConfigError, schemaOf, textOf, type ConnectHeader, type SinkRecord } from '@millrace/connect';
import { isDataObject } from '@millrace/connect/internal';
import { topicOf } from './key-changes.js';
import { eventOf, ORIGIN } from './row-changes.js';
import type { TableChange } from './statements.js';
import type { TableName } from './table-filter.js';
import { isInterruption, type Target, type TargetTable } from './target-table.js';

const MAX_CHECKED = 1_000;
/** The origins that were found to be other tables. */
const checked = new WeakMap<TargetTable, Set<string>>();

/** The worker converts frozen headers only once. */
export function withOrigin(headers: readonly ConnectHeader[], origin: string): readonly ConnectHeader[] {
  const header = Object.freeze({ key: ORIGIN, schema: schemaOf('string'), value: origin });
  return Object.freeze([...headers.filter(({ key }) => key !== ORIGIN), header]);
}

/** @throws ConfigError, which no tolerance skips */
export async function checkOrigins(changes: readonly TableChange[], { dialect, connection }: Target): Promise<void> {
  if (dialect.isOrigin === undefined) return;
  for (const { table, origin: record } of changes) {
    const value = record.headers.findLast(({ key }) => key === ORIGIN)?.value ?? null;
    if (value === null) continue;
    const origin = value instanceof Uint8Array ? Buffer.from(value).toString() : textOf(value);
    const source = sourceTableOf(record);
    const id = `${origin} ${source.schema}.${source.table}`;
    const known = checked.get(table) ?? new Set<string>();
    if (known.has(id)) continue;
    // A server that only speaks the protocol may lack the catalog, and is no source then.
    const isSame = await dialect.isOrigin(connection, table.name, origin, source).catch((error: unknown) => {
      if (isInterruption(error, dialect)) throw error;
      return false;
    });
    if (isSame)
      throw new ConfigError(
        `The records of ${topicOf(record)} come from the table ${table.name} of this database, so the sink would overwrite its own source. Choose another database in connection.url, or another table in table.name.format.`,
      );
    if (known.size === MAX_CHECKED) known.clear();
    checked.set(table, known.add(id));
  }
}

/** A record without its envelope has the name only in its topic. */
function sourceTableOf(record: SinkRecord): TableName {
  const source = eventOf(record)?.['source'];
  if (isDataObject(source)) return { schema: textOf(source['schema'] ?? source['db'] ?? ''), table: textOf(source['table'] ?? '') };
  const parts = topicOf(record).split('.');
  return { schema: parts.at(-2) ?? '', table: parts.at(-1)! };
}
