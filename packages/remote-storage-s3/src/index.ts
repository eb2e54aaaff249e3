/** The remote store `s3` of tiered storage. A broker loads this package only if `remote.log.storage.manager.class.name` names it. */
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  PutObjectCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import { readPrefixedHttpSettings, type HttpSettings } from '@millrace/key-stores/http-settings';
import { nodeClock, nodeFiles } from '@millrace/platform';
import type { ObjectContent, RemoteStore, StoreSettings } from '@millrace/remote-storage';
import { statusOf, StoreClient } from './client.js';

/** Without this limit, a connection that stalls would stop the copies or reads of a partition for ever. */
const REQUEST_TIMEOUT_MS = 120_000;
/** S3 refuses smaller parts. */
const MIN_PART_BYTES = 5_242_880;
const DEFAULT_PART_BYTES = 8_388_608;
const NOT_FOUND = 404;

/** Does not connect yet, so that a broker also starts while the store is down. @throws Error that names the wrong setting */
export function createRemoteStore(settings: StoreSettings): RemoteStore {
  return new S3Store(settings);
}

function httpSettingsOf(settings: StoreSettings): HttpSettings {
  const unused = settings.unused;
  // An empty value has a meaning of its own for the verification of host names.
  const setting = (name: string): string | null => (unused.some((given) => given.endsWith(name)) ? settings.string(name, '') : null);
  return readPrefixedHttpSettings('storage.s3.', setting, { files: nodeFiles(), clock: nodeClock() });
}

class S3Store implements RemoteStore {
  readonly #client: StoreClient;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #partBytes: number;
  readonly #requests = new Set<AbortController>();
  #isClosed = false;

  constructor(settings: StoreSettings) {
    this.#bucket = settings.string('storage.s3.bucket.name');
    this.#prefix = settings.string('key.prefix', '');
    this.#partBytes = settings.integer('storage.s3.multipart.upload.part.size', DEFAULT_PART_BYTES, MIN_PART_BYTES);
    const endpoint = settings.string('storage.s3.endpoint.url', '');
    if (endpoint !== '' && !(/^https?:\/\//.test(endpoint) && URL.canParse(endpoint)))
      throw settings.invalid('storage.s3.endpoint.url', 'a URL such as https://s3.example.com');
    const accessKeyId = settings.string('storage.aws.access.key.id', '');
    const secretAccessKey = settings.string('storage.aws.secret.access.key', accessKeyId === '' ? '' : undefined);
    if (secretAccessKey !== '' && accessKeyId === '')
      throw settings.invalid('storage.aws.access.key.id', 'the ID of the secret access key');
    const http = httpSettingsOf(settings);
    this.#client = new StoreClient({
      region: settings.string('storage.s3.region', endpoint === '' ? undefined : 'us-east-1'),
      forcePathStyle: settings.boolean('storage.s3.path.style.access.enabled', endpoint !== ''),
      endpoint,
      accessKeyId,
      secretAccessKey,
      http,
    });
  }

  async put(key: string, content: ObjectContent): Promise<void> {
    if (content.size > this.#partBytes) return this.#putInParts(key, content);
    const bytes = await content.read(0, content.size);
    await this.#request('write', key, (object, options) =>
      this.#client.upload(bytes, (body) => this.#client.send(new PutObjectCommand({ ...object, ...body }), options)),
    );
  }

  get(key: string, range?: { readonly position: number; readonly length: number }): Promise<Uint8Array> {
    const Range = range === undefined ? undefined : `bytes=${range.position}-${range.position + range.length - 1}`;
    return this.#request('read', key, async (object, options) => {
      const { Body } = await this.#client.send(new GetObjectCommand({ ...object, Range }), options);
      return Body!.transformToByteArray();
    });
  }

  async delete(key: string): Promise<void> {
    try {
      await this.#request('delete', key, (object, options) => this.#client.send(new DeleteObjectCommand(object), options));
    } catch (error) {
      // Google Cloud Storage reports a key that does not exist. A missing bucket is a wrong setting, and the object may still exist.
      const { cause } = error as Error;
      if (statusOf(cause) !== NOT_FOUND || (cause as Error).name === 'NoSuchBucket') throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const request of this.#requests) request.abort();
    this.#client.destroy();
  }

  async #putInParts(key: string, content: ObjectContent): Promise<void> {
    const client = this.#client;
    const { UploadId } = await this.#request('write', key, (object, options) =>
      client.send(new CreateMultipartUploadCommand(object), options),
    );
    try {
      const Parts: CompletedPart[] = [];
      for (let position = 0; position < content.size; position += this.#partBytes) {
        const bytes = await content.read(position, Math.min(this.#partBytes, content.size - position));
        const PartNumber = Parts.length + 1;
        const { ETag } = await this.#request('write', key, (object, options) =>
          client.upload(bytes, (body) => client.send(new UploadPartCommand({ ...object, ...body, UploadId, PartNumber }), options)),
        );
        Parts.push({ ETag, PartNumber });
      }
      await this.#request('write', key, (object, options) =>
        client.send(new CompleteMultipartUploadCommand({ ...object, UploadId, MultipartUpload: { Parts } }), options),
      );
    } catch (error) {
      // If this fails too, the parts stay until a lifecycle rule of the bucket removes them.
      await this.#request('delete', key, (object, options) =>
        client.send(new AbortMultipartUploadCommand({ ...object, UploadId }), options),
      ).catch(() => {});
      throw error;
    }
  }

  async #request<T>(
    action: string,
    key: string,
    send: (object: { Bucket: string; Key: string }, options: { abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    const request = new AbortController();
    const timer = setTimeout(() => request.abort(), REQUEST_TIMEOUT_MS).unref();
    this.#requests.add(request);
    try {
      if (this.#isClosed) throw new Error('the store is closed');
      return await send({ Bucket: this.#bucket, Key: this.#prefix + key }, { abortSignal: request.signal });
    } catch (error) {
      const { code, name, message } = error as NodeJS.ErrnoException;
      throw new Error(`cannot ${action} s3://${this.#bucket}/${this.#prefix}${key}: ${code ?? name}: ${message}`, { cause: error });
    } finally {
      clearTimeout(timer);
      this.#requests.delete(request);
    }
  }
}
