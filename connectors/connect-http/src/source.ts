/** Asks a URL again and again, and writes the JSON objects of each response as records. */
import {
  defineSource,
  jsonText,
  RetriableError,
  type Data,
  type OptionTable,
  type SourceConnector,
  type SourceContext,
  type SourceRecord,
} from '@millrace/connect';
import { checkFollowed, MILLRACE_VERSION, queryChangeOption, queryStamp } from '@millrace/connect/internal';
import { JsonNumber, parseJsonKeepingDigits } from '@millrace/text';
import { textOfBody } from './body.js';
import { compareOffsets, type Offset } from './offsets.js';
import { Pages, type Page } from './pages.js';
import { MAX_SEEN, Progress, type Found } from './progress.js';
import { headersOf, requestOptions, Requests, urlProblem, withoutQuery, type Received } from './requests.js';
import { unsupported } from './unsupported.js';

const isPointer = (value: unknown): string | null =>
  value === '' || String(value).startsWith('/') ? null : 'expected a JSON pointer such as /data/items';

const options = {
  'http.url': {
    type: 'STRING',
    validate: urlProblem,
    importance: 'HIGH',
    doc: 'The URL to poll. `${offset}` stands for the offset of the last record.',
  },
  ...requestOptions,
  topic: { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The topic to write to.' },
  'poll.interval.ms': { type: 'LONG', default: 60_000, check: '[1,...]', importance: 'HIGH', doc: 'The time between two requests.' },
  'records.pointer': {
    type: 'STRING',
    default: '',
    validate: isPointer,
    importance: 'HIGH',
    doc: 'Where the records are in the response, as a JSON pointer. Default: the response is a record, or a list of them.',
  },
  'records.format': {
    type: 'STRING',
    default: 'json',
    check: '[json, string]',
    doc: '`json` gives values without a schema, and `string` gives JSON text.',
  },
  'offset.pointer': {
    type: 'STRING',
    default: null,
    validate: (value) => (value === null ? null : isPointer(value)),
    importance: 'HIGH',
    doc: 'A JSON pointer to an increasing number or string in each record, such as `/id`. Without it, every poll writes all records of the response again.',
  },
  'offset.initial': { type: 'STRING', default: '', doc: 'The value of `${offset}` before the first record.' },
  ...queryChangeOption,
  'key.pointer': {
    type: 'STRING',
    default: null,
    validate: (value) => (value === null ? null : isPointer(value)),
    doc: 'A JSON pointer to the key of each record. Default: no key.',
  },
} as const satisfies OptionTable;

const ALL_RECORDS = 'all records';

export const httpSource: SourceConnector = defineSource({
  name: 'millrace.http.HttpSourceConnector',
  version: MILLRACE_VERSION,
  options,
  unsupported,
  check: (given) => void headersOf(given),

  async *read(context) {
    const { options: given, signal, sleep, offsetOf, logger } = context;
    const requests = new Requests(context);
    const valueOf = given['records.format'] === 'string' ? jsonText : (json: unknown) => json as Data;
    const partition = given['offset.pointer'] === null ? null : { url: withoutQuery(given['http.url']) };
    const stored = partition === null ? null : offsetOf(partition);
    const pointers = { 'records.pointer': given['records.pointer'], 'offset.pointer': given['offset.pointer'] ?? '' };
    for (const [option, pointer] of Object.entries(pointers)) checkFollowed(option, stored?.[option], pointer, given);
    const stamp = { ...queryStamp(given['http.url'], stored, given), ...pointers };
    const progress = new Progress(stored, (offset) =>
      logger.warn('too many records have the same offset, so later ones with that offset are missed', { offset, limit: MAX_SEEN }),
    );
    let isPointerProven = false;
    const readPage = async (url: string): Promise<Page | null> => {
      const response = await getWithRetries(requests, url, context);
      if (response === null) return null;
      const items = itemsOf(textOfBody(response), given['records.pointer'], isPointerProven);
      if (items === null && !isPointerProven)
        logger.warn('the response has nothing at records.pointer', { pointer: given['records.pointer'] });
      isPointerProven ||= items !== null && items.length > 0;
      return { records: recordsOf(items ?? [], given, valueOf), bytes: response.bytes.length, link: response.link };
    };
    const pages = new Pages(readPage, given['http.max.response.bytes'], logger);
    while (!signal.aborted) {
      const url = given['http.url'].replaceAll('${offset}', () => encodeURIComponent(progress.offset ?? given['offset.initial']));
      const found = await pages.readBackTo(url, progress.offset);
      if (found === null) return;
      const batch = progress.take(sorted(found)).map(({ key, value, position }): SourceRecord => ({
        topic: given.topic,
        key,
        value,
        sourcePartition: partition,
        sourceOffset: position && { ...position, ...stamp },
      }));
      if (batch.length > 0) yield batch;
      await sleep(given['poll.interval.ms']);
    }
  },
});

/** Returns null if the task stops first. */
async function getWithRetries(requests: Requests, url: string, context: SourceContext<typeof options>): Promise<Received | null> {
  const { signal, logger } = context;
  while (!signal.aborted) {
    try {
      const response = await requests.send({ url, method: 'GET' });
      context.reportUndelivered?.(ALL_RECORDS, null);
      return response;
    } catch (error) {
      if (!(error instanceof RetriableError)) throw error;
      if (signal.aborted) break;
      logger.warn('cannot read from a URL, trying again', { error: error.message });
      context.reportUndelivered?.(ALL_RECORDS, `trying again after: ${error.message}`);
    }
  }
  return null;
}

interface Pointers {
  readonly 'offset.pointer': string | null;
  readonly 'key.pointer': string | null;
}

/** Null if the response lacks the pointer, because some services leave out an empty list. @throws Error if the pointer is wrong */
function itemsOf(text: string, pointer: string, isPointerProven: boolean): readonly unknown[] | null {
  if (text.trim() === '') return [];
  let json: unknown;
  try {
    json = parseJsonKeepingDigits(text);
  } catch (error) {
    throw new Error(`The response is not JSON: ${text.slice(0, 200)}`, { cause: error });
  }
  const items = at(json, pointer);
  if (items === null) return [];
  if (items !== undefined) return Array.isArray(items) ? items : [items];
  const other = isPointerProven ? null : listPointerOf(json);
  if (other === null) return null;
  throw new Error(`records.pointer=${pointer}: the response has nothing there, but a list at "${other.slice(0, 200)}"`);
}

/** The pointer to the first list that is not empty. */
function listPointerOf(json: unknown): string | null {
  if (typeof json !== 'object' || json === null) return null;
  if (Array.isArray(json)) return json.length > 0 ? '' : null;
  for (const [name, member] of Object.entries(json)) {
    const rest = listPointerOf(member);
    if (rest !== null) return `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}${rest}`;
  }
  return null;
}

/** The records of a response by their offsets, because many services return the newest first. */
function sorted(found: readonly Found[]): readonly Found[] {
  return found[0]?.offset === null ? found : found.toSorted((one, other) => compareOffsets(one.offset!, other.offset!));
}

function recordsOf(items: readonly unknown[], pointers: Pointers, valueOf: (json: unknown) => Data): readonly Found[] {
  return items.map((value): Found => {
    const key = pointers['key.pointer'] === null ? null : at(value, pointers['key.pointer']);
    return {
      value: valueOf(value),
      key: typeof key === 'object' && key !== null ? jsonText(key) : ((key ?? null) as Data),
      offset: offsetOfRecord(value, pointers),
    };
  });
}

/** @throws Error if the record has none, because the source could not go on after it */
function offsetOfRecord(value: unknown, { 'offset.pointer': pointer }: Pointers): Offset | null {
  if (pointer === null) return null;
  const offset = at(value, pointer);
  if (typeof offset === 'number' || typeof offset === 'string') return offset;
  // Without the sign of its exponent, the text could be a hexadecimal ID.
  if (typeof offset === 'bigint' || offset instanceof JsonNumber) return offset.toString().replace(/^(\d+e)(?=\d)/i, '$1+');
  throw new Error(`offset.pointer=${pointer}: expected a number or text in ${jsonText(value).slice(0, 200)}`);
}

/** The value that a JSON pointer names. */
function at(json: unknown, pointer: string): unknown {
  const steps = pointer.split('/').slice(1);
  return steps.reduce<unknown>((found, step) => {
    const name = step.replaceAll('~1', '/').replaceAll('~0', '~');
    const hasMembers = typeof found === 'object' && found !== null && !(found instanceof JsonNumber);
    return hasMembers && Object.hasOwn(found, name) ? (found as Record<string, unknown>)[name] : undefined;
  }, json);
}
