/** The S3 client of tiered storage and of the S3 sink, with what both must know about the differences between stores. */
import { createHash } from 'node:crypto';
import { S3Client, type S3ServiceException } from '@aws-sdk/client-s3';
import type { HttpSettings } from '@millrace/key-stores/http-settings';
import { httpAgents } from '@millrace/platform/http-agents';

const CONNECT_TIMEOUT_MS = 10_000;
export const NOT_IMPLEMENTED = 501;

export interface StoreClientOptions {
  readonly region: string;
  /** Empty for Amazon S3. */
  readonly endpoint: string;
  readonly forcePathStyle: boolean;
  /** Empty for the SDK's chain of credentials. */
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly http: HttpSettings;
  readonly maxAttempts?: number;
}

export class StoreClient extends S3Client {
  #takesMd5 = true;

  /** Does not connect yet. */
  constructor({ endpoint, accessKeyId, secretAccessKey, http, ...others }: StoreClientOptions) {
    super({
      ...others,
      // Most stores know Content-MD5, but some refuse the newer checksums.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: {
        ...httpAgents(http),
        connectionTimeout: http.connectTimeoutMs ?? CONNECT_TIMEOUT_MS,
        ...(http.readTimeoutMs !== undefined && { socketTimeout: http.readTimeoutMs }),
      },
      ...(endpoint !== '' && { endpoint }),
      ...(accessKeyId !== '' && { credentials: { accessKeyId, secretAccessKey } }),
    });
  }

  /** Object Lock requires Content-MD5, and the directory buckets of S3 Express One Zone refuse it. */
  async upload<T>(Body: Uint8Array, send: (body: { Body: Uint8Array; ContentMD5?: string }) => Promise<T>): Promise<T> {
    if (!this.#takesMd5) return send({ Body });
    try {
      return await send({ Body, ContentMD5: createHash('md5').update(Body).digest('base64') });
    } catch (error) {
      if (statusOf(error) !== NOT_IMPLEMENTED) throw error;
    }
    const result = await send({ Body });
    this.#takesMd5 = false;
    return result;
  }
}

/** The HTTP status behind an error of the SDK. Undefined if the store has not responded. */
export function statusOf(error: unknown): number | undefined {
  return (error as Partial<S3ServiceException> | undefined)?.$metadata?.httpStatusCode;
}
