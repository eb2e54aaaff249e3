/** Sends each record, or a batch of them, as the body of a request. The options are those of Aiven's connector. */
import {
  ConfigError,
  DataError,
  defineSink,
  jsonText,
  type OptionTable,
  type SinkConnector,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
} from '@millrace/connect';
import { JsonData, MILLRACE_VERSION } from '@millrace/connect/internal';
import { headersOf, RefusedError, requestOptions, Requests, urlProblem } from './requests.js';
import { unsupported } from './unsupported.js';

const options = {
  'http.url': {
    type: 'STRING',
    validate: urlProblem,
    importance: 'HIGH',
    doc: 'The URL to send records to. `${topic}` and `${key}` stand for those of the record.',
  },
  ...requestOptions,
  'http.method': { type: 'STRING', default: 'POST', check: '[POST, PUT, PATCH]', doc: 'The method of the requests.' },
  'http.headers.content.type': {
    type: 'STRING',
    default: 'application/json',
    importance: 'LOW',
    doc: 'The header `Content-Type`.',
  },
  'behavior.on.null.values': {
    type: 'STRING',
    default: 'ignore',
    fallback: (config) => (config['http.url']?.includes('${key}') === true ? 'fail' : undefined),
    check: '[ignore, delete, fail]',
    doc: 'How to handle tombstones (records with a null value). `delete` sends a DELETE to the URL. If the URL has `${key}`, the default is `fail`.',
  },
  'decimal.format': {
    type: 'STRING',
    default: 'NUMERIC',
    check: '(case insensitive) [BASE64, NUMERIC]',
    importance: 'LOW',
    doc: 'The form of decimals in JSON.',
  },
  'batching.enabled': { type: 'BOOLEAN', default: false, importance: 'HIGH', doc: 'Whether a request can have several records.' },
  'batch.max.size': { type: 'INT', default: 500, check: '[1,...,1000000]', doc: 'The maximum number of records per request.' },
  'batch.prefix': { type: 'STRING', default: '', doc: 'The prefix of a batch, such as `[`.' },
  'batch.separator': { type: 'STRING', default: '\\n', doc: 'The separator between records, such as `,`. `\\n` is a line feed.' },
  'batch.suffix': { type: 'STRING', default: '\\n', doc: 'The suffix of a batch, such as `]`.' },
} as const satisfies OptionTable;

export const httpSink: SinkConnector = defineSink({
  name: 'io.aiven.kafka.connect.http.HttpSinkConnector',
  version: MILLRACE_VERSION,
  options,
  unsupported,
  check(given) {
    headersOf(given);
    if (given['batching.enabled'] && given['http.url'].includes('${key}'))
      throw new ConfigError('http.url has ${key}, so batching.enabled must be false');
  },
  maxPollRecords: (given) => (given['batching.enabled'] ? given['batch.max.size'] : 1),
  open: (context) => new HttpSink(context),
});

const notFound = new Set([404, 410]);
/** These refuse the method or a header, which all requests share. */
const wrongRequest = new Set([405, 406, 411, 415, 417, 426, 428, 431]);

class HttpSink implements SinkTask {
  readonly #context: SinkContext<typeof options>;
  readonly #requests: Requests;
  readonly #keys: JsonData;
  readonly #values: JsonData;
  readonly #isPerKey: boolean;
  /** Records that were sent before another one of the same call failed. The worker puts all of them again. */
  readonly #sent = new WeakSet<SinkRecord>();

  constructor(context: SinkContext<typeof options>) {
    const { options: given } = context;
    this.#context = context;
    this.#requests = new Requests(context);
    this.#isPerKey = given['http.url'].includes('${key}');
    const isNumeric = given['decimal.format'].toUpperCase() === 'NUMERIC';
    this.#keys = new JsonData({ isNumeric, usesDefaults: true });
    this.#values = new JsonData({ isNumeric, usesDefaults: true, keepsOptionalNull: true });
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { 'batching.enabled': isBatching, 'batch.max.size': maxSize } = this.#context.options;
    let batch: SinkRecord[] = [];
    for (const record of records) {
      if (this.#sent.has(record)) continue;
      const isFull = batch.length === (isBatching ? maxSize : 1) || (batch[0] !== undefined && batch[0].topic !== record.topic);
      if (record.value === null || isFull) {
        await this.#send(batch);
        batch = [];
      }
      if (record.value === null) await this.#sendNull(record);
      else batch.push(record);
    }
    await this.#send(batch);
  }

  async #send(records: readonly SinkRecord[]): Promise<void> {
    const [first] = records;
    if (first === undefined) return;
    const { options: given } = this.#context;
    await this.#try(records, async () => {
      await this.#requests.send({
        url: this.#urlOf(first),
        method: given['http.method'],
        contentType: given['http.headers.content.type'],
        body: this.#bodyOf(records),
      });
    });
  }

  async #sendNull(record: SinkRecord): Promise<void> {
    const behavior = this.#context.options['behavior.on.null.values'];
    if (behavior === 'ignore') return;
    await this.#try([record], async () => {
      if (behavior === 'fail') throw new DataError('The record has no value. Set behavior.on.null.values to delete or ignore');
      await this.#requests.send({ url: this.#urlOf(record), method: 'DELETE' }).catch((error: unknown) => {
        // A repeated DELETE finds nothing.
        if (!(error instanceof RefusedError && notFound.has(error.status))) throw error;
      });
    });
  }

  /** A target that is away gets the records again. What it refuses is skipped, if that is allowed. */
  async #try(records: readonly SinkRecord[], send: () => Promise<void>): Promise<void> {
    try {
      await send();
    } catch (error) {
      if (!(error instanceof RefusedError || error instanceof DataError)) throw error;
      if (error instanceof RefusedError && this.#refusesAll(error.status))
        throw new Error(`${error.message.trim()} Check http.url, http.method and the headers`, { cause: error });
      if (records.length > 1) {
        // Halving the batch finds the record that is to blame.
        await this.#send(records.slice(0, records.length >> 1));
        return this.#send(records.slice(records.length >> 1));
      }
      await this.#context.skip(records[0]!, error as Error);
    }
    for (const record of records) this.#sent.add(record);
  }

  #refusesAll(status: number): boolean {
    return wrongRequest.has(status) || (notFound.has(status) && !this.#isPerKey && !this.#context.options['http.url'].includes('${topic}'));
  }

  #urlOf({ topic, key, keySchema }: SinkRecord): string {
    const url = this.#context.options['http.url'].replaceAll('${topic}', () => segmentOf(topic));
    if (!this.#isPerKey) return url;
    if (key === null) throw new DataError('The record has no key for ${key} in http.url');
    const text = typeof key === 'string' ? key : jsonText(this.#keys.toJson(keySchema, key));
    return url.replaceAll('${key}', () => segmentOf(text));
  }

  #bodyOf(records: readonly SinkRecord[]): Uint8Array {
    const {
      'batching.enabled': isBatching,
      'batch.prefix': prefix,
      'batch.separator': separator,
      'batch.suffix': suffix,
    } = this.#context.options;
    const bodies = records.map(({ value, valueSchema }) => {
      if (value instanceof Uint8Array) return value;
      return Buffer.from(typeof value === 'string' ? value : jsonText(this.#values.toJson(valueSchema, value)));
    });
    if (!isBatching) return bodies[0]!;
    const between = Buffer.from(unescaped(separator));
    const parts = bodies.flatMap((body, index) => (index === 0 ? [body] : [between, body]));
    return Buffer.concat([Buffer.from(unescaped(prefix)), ...parts, Buffer.from(unescaped(suffix))]);
  }
}

/** @throws DataError for text with which the URL would name another resource, such as the whole collection */
function segmentOf(text: string): string {
  if (/^\.{0,2}$|\p{Surrogate}/u.test(text)) throw new DataError(`${JSON.stringify(text.slice(0, 100))} cannot be a part of http.url`);
  return encodeURIComponent(text);
}

/** Settings lose the blanks at their ends, so a line feed has to be written as an escape. */
function unescaped(text: string): string {
  return text.replaceAll('\\n', '\n').replaceAll('\\r', '\r').replaceAll('\\t', '\t');
}
