/** Reads CSV as tools write it and as spreadsheets save it. */
import { TextFileError } from '@millrace/text/decode-text';
import { parse } from 'csv-parse/sync';

export interface CsvRow {
  /** Without empty fields at the end. */
  readonly fields: readonly string[];
  /** Where the row ends, from 1. */
  readonly line: number;
}

const delimiters = [',', ';', '\t', '|'];

/**
 * Leaves out empty rows. The delimiter is the one that gives the most rows with `columns` fields or more. One pass with all delimiters
 * would split `orders;0;1200,00` at its decimal comma, and the name of a group at its `;`.
 * @throws TextFileError
 */
export function csvRows(file: string, text: string, columns: number): CsvRow[] {
  // Excel's first line, if it names the delimiter.
  const [named = '', own] = /^sep=(.)(?=[\r\n])/i.exec(text) ?? [];
  const results = (own === undefined ? delimiters : [own]).map((delimiter) => rowsOrError(file, text.slice(named.length), delimiter));
  const score = (result: CsvRow[] | TextFileError): number =>
    result instanceof TextFileError ? 0 : result.filter(({ fields }) => fields.length >= columns).length;
  const best = results.reduce((one, other) => (score(other) > score(one) ? other : one));
  if (best instanceof TextFileError) throw best;
  return best;
}

function rowsOrError(file: string, text: string, delimiter: string): CsvRow[] | TextFileError {
  const rows: CsvRow[] = [];
  try {
    parse(text, {
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      relax_quotes: true,
      trim: true,
      on_record: (record: string[], { lines }) => {
        const fields = record.slice(0, record.findLastIndex((field) => field !== '') + 1);
        if (fields.length > 0) rows.push({ fields, line: lines });
        return null;
      },
    });
    return rows;
  } catch (error) {
    const { lines = 1, message } = error as Error & { lines?: number };
    return new TextFileError(file, lines, `not valid CSV: ${message}`);
  }
}
