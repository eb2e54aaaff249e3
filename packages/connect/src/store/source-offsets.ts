/** How far the sources have read: replayed from `connect-offsets`, or from the file of a standalone worker. */
import { jsonText, parseJson } from '@millrace/text';
import type { SourcePosition } from '../connector.js';
import type { LogRecord } from '../herder/config-state.js';
import type { ConnectLog } from './connect-log.js';

export interface SourceOffset {
  readonly partition: SourcePosition;
  /** Null removes it. */
  readonly offset: SourcePosition | null;
}

interface Entry extends SourceOffset {
  /** The key in the log, byte for byte: only the same key replaces it. */
  readonly key: string;
}

export class SourceOffsets {
  readonly #log: ConnectLog;
  /** By connector, and then by partition with sorted members. */
  readonly #entries = new Map<string, Map<string, Entry>>();

  constructor(log: ConnectLog) {
    this.#log = log;
  }

  start(): Promise<void> {
    return this.#log.start((record) => this.#replay(record));
  }

  of(connector: string, partition: SourcePosition): SourcePosition | null {
    return this.#entries.get(connector)?.get(sortedText(partition))?.offset ?? null;
  }

  allOf(connector: string): readonly SourceOffset[] {
    return Array.from(this.#entries.get(connector)?.values() ?? [], ({ partition, offset }) => ({ partition, offset }));
  }

  /** @internal */
  countOf(connector: string): number {
    return this.#entries.get(connector)?.size ?? 0;
  }

  /** Resolves when the offsets are stored. */
  async store(connector: string, offsets: readonly SourceOffset[]): Promise<void> {
    await this.#log.append(this.recordsOf(connector, offsets));
  }

  /** The records that store the offsets. */
  recordsOf(connector: string, offsets: readonly SourceOffset[]): LogRecord[] {
    const entries = this.#entries.get(connector);
    return offsets.map(({ partition, offset }) => ({
      key: entries?.get(sortedText(partition))?.key ?? jsonText([connector, partition]),
      value: offset,
    }));
  }

  readToEnd(): Promise<void> {
    return this.#log.readToEnd();
  }

  stop(): Promise<void> {
    return this.#log.stop();
  }

  #replay({ key, value }: LogRecord): void {
    const parsed = parseKey(key);
    if (parsed === null) return;
    const { connector, partition } = parsed;
    const entries = this.#entries.get(connector) ?? new Map<string, Entry>();
    this.#entries.set(connector, entries);
    if (value === null) entries.delete(sortedText(partition));
    else entries.set(sortedText(partition), { key, partition, offset: value as SourcePosition });
  }
}

function parseKey(key: string): { readonly connector: string; readonly partition: SourcePosition } | null {
  try {
    const parsed = parseJson(key);
    if (!Array.isArray(parsed) || typeof parsed[0] !== 'string' || typeof parsed[1] !== 'object' || parsed[1] === null) return null;
    return { connector: parsed[0], partition: parsed[1] as SourcePosition };
  } catch {
    return null;
  }
}

/** Java writes the members in another order. */
function sortedText(partition: SourcePosition): string {
  return jsonText(Object.entries(partition).toSorted(([left], [right]) => (left < right ? -1 : 1)));
}
