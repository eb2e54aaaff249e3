/** The file of `millrace.audit.log.file`: one JSON object per line. A full file becomes `<name>.1`, and older ones move up. */
import type { BrokerConfig } from '@millrace/config';
import { type File, FileError, type LogFields, type Logger, type Platform } from '@millrace/platform';
import { StartError } from '../start-error.js';

export class AuditFile {
  readonly logger: Logger;
  readonly #platform: Platform;
  readonly #path: string;
  readonly #maxBytes: number;
  readonly #maxFiles: number;
  #isClosed = false;

  /** @throws StartError if the file cannot be opened */
  constructor(platform: Platform, config: BrokerConfig, path: string) {
    this.#platform = platform;
    this.#path = path;
    this.#maxBytes = config.long('millrace.audit.log.max.bytes');
    this.#maxFiles = config.int('millrace.audit.log.max.files');
    this.logger = this.#loggerWith({ nodeId: config.nodeId });
    if (/^\/(?:dev\/(?!shm\/)|proc\/)/.test(path))
      throw new StartError(
        `millrace.audit.log.file=${path}: expected a regular file. For JSON in the output of the node, set millrace.log.json=true`,
      );
    try {
      // A pipe can be opened, but not synced or written at a position.
      this.#withFile((file) => file.syncSync());
    } catch (error) {
      throw new StartError(`millrace.audit.log.file: ${(error as Error).message}`, { cause: error });
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#attempt(() => this.#withFile((file) => file.syncSync()));
  }

  #loggerWith(inherited: LogFields): Logger {
    const write = (event: string, fields?: LogFields): void => {
      const time = new Date(this.#platform.clock.now()).toISOString();
      if (!this.#isClosed) this.#attempt(() => this.#append(Buffer.from(`${JSON.stringify({ time, event, ...inherited, ...fields })}\n`)));
    };
    return {
      level: 'info',
      debug() {},
      info: write,
      warn: write,
      error: write,
      child: (more) => this.#loggerWith({ ...inherited, ...more }),
    };
  }

  /** A node must go on serving if its audit log fails. Its own log still has the line. */
  #attempt(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#platform.logger.error('cannot write the audit log', { error });
    }
  }

  #append(line: Uint8Array): void {
    const size = this.#platform.files.stat(this.#path)?.size ?? 0;
    if (size > 0 && size + line.length > this.#maxBytes) this.#roll();
    this.#withFile((file) => {
      const end = file.size();
      try {
        for (let done = 0; done < line.length;) done += file.writeSync(line, done, line.length - done, end + done);
      } catch (error) {
        // Half a line would also spoil the next one.
        file.truncate(end);
        throw error;
      }
    });
  }

  /** The file does not stay open, because a program such as logrotate may replace it at any time. */
  #withFile(use: (file: File) => void): void {
    const { files } = this.#platform;
    const directory = /^(.+)[/\\]/.exec(this.#path)?.[1];
    if (directory !== undefined) files.makeDirectory(directory);
    const file = files.open(this.#path, 'create');
    try {
      use(file);
    } finally {
      file.close();
    }
  }

  #roll(): void {
    const { files } = this.#platform;
    const pathOf = (age: number): string => (age === 0 ? this.#path : `${this.#path}.${age}`);
    for (let age = this.#maxFiles - 2; age >= 0; age--) if (files.exists(pathOf(age))) files.rename(pathOf(age), pathOf(age + 1));
  }
}
