/** The result of one statement in parts of limited size. */
import type { Result, Row } from '@millrace/connect-sql';
import { inBatches, Inbox } from '@millrace/connect-sql/internal';
import type { Client, FieldDef } from 'pg';
import { columnOf } from './columns.js';
import type { Send } from './session-settings.js';

/** Only the default limit in bytes pauses the connection, because the time of a pause counts for `statement_timeout`. */
const limits = { 'max.batch.size': Infinity, 'max.queue.size': Infinity, 'max.queue.size.in.bytes': 0 };

export async function* scan(client: Client, send: Send, text: string, values: readonly unknown[], maxRows: number): AsyncGenerator<Result> {
  const inbox = new Inbox<Row>(limits, client.connection.stream);
  // With socketTimeout, the driver reports errors only to a callback.
  const query = send({ text, values: [...values], rowMode: 'array' }, (error) => inbox.end(error));
  let fields: readonly FieldDef[] = [];
  query.on('row', (row, result) => {
    fields = result!.fields;
    // The driver would collect all rows for the callback.
    result!.rows.length = 0;
    inbox.add(
      row,
      row.reduce((bytes, value) => bytes + 4 + Buffer.byteLength(value ?? ''), 0),
    );
  });
  try {
    for await (const rows of inBatches(rowsOf(inbox), maxRows)) yield { columns: fields.map((field) => columnOf(field)), rows };
  } finally {
    inbox.end();
  }
}

async function* rowsOf(inbox: Inbox<Row>): AsyncGenerator<Row> {
  for (let rows = await inbox.take(); rows.length > 0; rows = await inbox.take()) yield* rows;
}
