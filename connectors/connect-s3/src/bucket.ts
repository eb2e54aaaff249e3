/** Uploads files. Each is one request, so a crash leaves neither half a file nor parts of an upload. */
import { ConfigError, RetriableError } from '@millrace/connect';
import { readPrefixedHttpSettings, type HttpSettings } from '@millrace/key-stores/http-settings';
import {
  GetObjectCommand,
  NOT_IMPLEMENTED,
  ObjectCannedACL,
  PutObjectCommand,
  ServerSideEncryption,
  statusOf,
  StoreClient,
} from '@millrace/remote-storage-s3/internal';
import type { Fingerprint } from './fingerprint.js';
import { hasPrefix, type Format } from './format.js';
import type { Context, Options } from './options.js';

/** A connection without traffic for this long is dead. */
const IDLE_TIMEOUT_MS = 60_000;
/** These come with a status below 500, but the next attempt can succeed. */
const temporary = new Set([
  'RequestTimeout',
  'RequestTimeTooSkewed',
  'OperationAborted',
  'BadDigest',
  'IncompleteBody',
  'ExpiredToken',
  'ConditionalRequestConflict',
  'KMS.ThrottlingException',
  'TokenRefreshRequired',
]);
/** The SDK's credential chain fails now and then, with the same error as if there were no credentials. */
const UNEXPLAINED_RETRY_MS = 300_000;
const FINGERPRINT = 'millrace-records';
const KEPT_FILE =
  'kept a file that has these records and later ones, which the next file can repeat. If the topic was restored, set another topics.dir';

/** What a key holds, compared with the file that is to be uploaded. */
type Stored = 'nothing' | 'same records' | 'more records' | 'other records' | 'unknown';

/** It must not be named `Bucket`: TypeScript 7 would then rename the property `Bucket` of each request in its output. */
export class S3Bucket {
  readonly #client: StoreClient;
  readonly #signal: AbortSignal;
  readonly #common: Omit<PutObjectCommand['input'], 'Key'>;
  readonly #protectsFiles: boolean;
  readonly #context: Context;
  readonly #format: Format;
  #hasConditions = true;
  /** Since when uploads have failed without a response or a code. */
  #unexplainedSinceMs: number | null = null;

  /** Does not connect yet. @throws ConfigError */
  constructor(context: Context, format: Format) {
    const { options, signal } = context;
    const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey, 'store.url': endpoint } = options;
    this.#protectsFiles = options['enable.conditional.writes'];
    this.#signal = signal;
    this.#context = context;
    this.#format = format;
    this.#common = {
      Bucket: options['s3.bucket.name'],
      ACL: choiceOf(options, 's3.acl.canned', Object.values(ObjectCannedACL)),
      ServerSideEncryption: choiceOf(options, 's3.ssea.name', Object.values(ServerSideEncryption)),
      SSEKMSKeyId: options['s3.sse.kms.key.id'] || undefined,
    };
    const http = httpSettingsOf(context);
    this.#client = new StoreClient({
      region: options['s3.region'],
      forcePathStyle: options['s3.path.style.access.enabled'],
      // Later attempts come from the worker, which has to poll in between.
      maxAttempts: 1,
      endpoint,
      accessKeyId,
      secretAccessKey,
      http: { ...http, readTimeoutMs: http.readTimeoutMs ?? IDLE_TIMEOUT_MS },
    });
  }

  /**
   * Creates a file, or replaces one with the same records. A longer file stays, because the topic may have lost its other records.
   * @throws RetriableError if the store is away or busy, and another Error if it refuses the file or has other records under its key
   */
  async upload(key: string, content: Uint8Array, fingerprint: Fingerprint): Promise<void> {
    const failed = `Cannot upload s3://${this.#common.Bucket}/${key}`;
    let stored: Stored = 'same records';
    try {
      // The second round is for a file that the previous owner of the partition uploads between the two requests.
      for (let round = 0; round < 2; round++) {
        // The condition alone is not enough, because some stores ignore it.
        if (this.#protectsFiles) stored = await this.#compare(key, content, fingerprint);
        if (stored === 'other records') break;
        if (stored === 'more records') this.#context.logger.warn(KEPT_FILE, { key });
        if (stored === 'more records' || (await this.#put(key, content, fingerprint, stored === 'same records'))) {
          this.#unexplainedSinceMs = null;
          return;
        }
      }
    } catch (error) {
      const failure = error as Failure;
      const message = `${failed}: ${failure.code ?? failure.name}: ${failure.message}`;
      throw isTemporary(failure) || this.#mayPass(failure) ? new RetriableError(message) : new Error(message, { cause: error });
    }
    const cause = stored === 'other records' ? 'has other records' : 'cannot be read for a comparison, which needs s3:GetObject';
    throw new Error(
      `${failed}: the file exists and ${cause}. If the topic was restored or created again, set another topics.dir. ` +
        'To replace the files, set enable.conditional.writes=false',
    );
  }

  close(): void {
    this.#client.destroy();
  }

  #mayPass(failure: Failure): boolean {
    if (failure.code !== undefined || statusOf(failure) !== undefined) return false;
    const nowMs = this.#context.platform.clock.now();
    this.#unexplainedSinceMs ??= nowMs;
    return nowMs - this.#unexplainedSinceMs < UNEXPLAINED_RETRY_MS;
  }

  async #compare(key: string, content: Uint8Array, fingerprint: Fingerprint): Promise<Stored> {
    try {
      const command = new GetObjectCommand({ Bucket: this.#common.Bucket, Key: key, Range: `bytes=0-${content.length}` });
      const { Body: body, Metadata: metadata } = await this.#client.send(command, { abortSignal: this.#signal });
      const bytes = await body!.transformToByteArray();
      const text = metadata?.[FINGERPRINT];
      if (hasPrefix(content, bytes)) return 'same records';
      // Files of other programs have no fingerprint.
      if (text === undefined) return 'other records';
      const repeats = fingerprint.repeats(text);
      const isSame = repeats === 'likely' ? await this.#format.beginsWith(await this.#download(key), content) : repeats === 'yes';
      if (!isSame) return 'other records';
      return fingerprint.isShorterThan(text) ? 'more records' : 'same records';
    } catch (error) {
      const status = statusOf(error);
      if (status === undefined || isTemporary(error as Failure)) throw error;
      // Only an empty file has no byte in the range.
      if (status === 416) return 'same records';
      return status === 404 ? 'nothing' : 'unknown';
    }
  }

  /** Only for a file with a fingerprint, whose size `flush.bytes` has limited. */
  async #download(key: string): Promise<Uint8Array> {
    const command = new GetObjectCommand({ Bucket: this.#common.Bucket, Key: key });
    const { Body: body } = await this.#client.send(command, { abortSignal: this.#signal });
    return body!.transformToByteArray();
  }

  /** Returns false if the key exists and must not be replaced. */
  async #put(key: string, content: Uint8Array, fingerprint: Fingerprint, replaces: boolean): Promise<boolean> {
    const isConditional = !replaces && this.#hasConditions;
    const object = {
      ...this.#common,
      Key: key,
      Metadata: { [FINGERPRINT]: fingerprint.text },
      ...(isConditional && { IfNoneMatch: '*' }),
    };
    try {
      await this.#client.upload(content, (body) =>
        this.#client.send(new PutObjectCommand({ ...object, ...body }), { abortSignal: this.#signal }),
      );
      return true;
    } catch (error) {
      const status = statusOf(error);
      if (status === 412) return false;
      if (status !== NOT_IMPLEMENTED || !isConditional) throw error;
      this.#hasConditions = false;
      return this.#put(key, content, fingerprint, replaces);
    }
  }
}

type Failure = NodeJS.ErrnoException;

function isTemporary(failure: Failure): boolean {
  const { name, code = '' } = failure;
  const status = statusOf(failure);
  // Codes such as ECONNREFUSED come from the network. Missing credentials and invalid certificates have others.
  if (/^E(?!RR_|PROTO)/.test(code) || name === 'TimeoutError' || name === 'AbortError') return true;
  return status !== undefined && ((status >= 500 && status !== NOT_IMPLEMENTED) || status === 408 || status === 429 || temporary.has(name));
}

function choiceOf<Choice extends string>(
  options: Options,
  name: 's3.acl.canned' | 's3.ssea.name',
  choices: readonly Choice[],
): Choice | undefined {
  const choice = choices.find((one) => one === options[name]);
  if (choice === undefined && options[name] !== '')
    throw new ConfigError(`${name}=${options[name]}: expected one of ${choices.join(', ')}`);
  return choice;
}

function httpSettingsOf({ config, platform }: Context): HttpSettings {
  try {
    return readPrefixedHttpSettings('s3.', (name) => config[name], platform);
  } catch (error) {
    throw new ConfigError((error as Error).message, { cause: error });
  }
}
