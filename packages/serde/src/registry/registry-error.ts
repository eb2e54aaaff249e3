/** The registry rejected a request or could not be reached. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError';
  /** The HTTP status; 0 if there was no response. */
  readonly status: number;
  /** The registry's code, such as 40401; the HTTP status if the response has none. */
  readonly errorCode: number;
  readonly url: string;

  constructor(message: string, { status, errorCode, url, cause }: { status: number; errorCode: number; url: string; cause?: unknown }) {
    super(message, { cause });
    this.status = status;
    this.errorCode = errorCode;
    this.url = url;
  }

  /** The subject, version or schema does not exist. */
  get isNotFound(): boolean {
    return this.status === 404;
  }

  /** The registry is unreachable or overloaded, so the same request may succeed later. */
  get isUnavailable(): boolean {
    return this.status === 0 || this.status === 408 || this.status === 429 || this.status >= 500;
  }
}

export function isOutage(error: unknown): boolean {
  return error instanceof RegistryError && error.isUnavailable;
}

export function undefinedIfNotFound(error: unknown): undefined {
  if (error instanceof RegistryError && error.isNotFound) return undefined;
  throw error;
}

const SCHEMA_NOT_FOUND = 40403;

export function isUnknownId({ errorCode, url }: RegistryError): boolean {
  return errorCode === SCHEMA_NOT_FOUND && /\/schemas\/(?:ids|guids)\//.test(url);
}
