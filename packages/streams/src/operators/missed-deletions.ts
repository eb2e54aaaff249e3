/** Looks up the rows of a join by foreign key for their responses, and deletes the results for which no further response would come. */
import type { ValueAndTimestamp } from '../state/key-value-store.js';
import type { TaskContext } from '../task/stream-task.js';
import { TableReader } from './table-reader.js';
import type { TableView } from './table.js';

export class MissedDeletions<K, V> {
  readonly #context: TaskContext<K, null>;
  readonly #subscribe: (key: K, value: V) => void;
  readonly #reader: TableReader<K, V>;
  readonly #outdatedReader: TableReader<K, V>;

  /** `subscribe` asks for a response that also comes without a partner. */
  constructor(context: TaskContext<K, null>, table: TableView<K, V>, subscribe: (key: K, value: V) => void) {
    this.#context = context;
    this.#subscribe = subscribe;
    // A row that was read early and is absent now may never have subscribed, and then it does not unsubscribe either.
    this.#reader = new TableReader(context, table, (key) => {
      if (this.get(key) === null) this.#deleteResult(key);
    });
    this.#outdatedReader = new TableReader(context, table, (key) => this.onOutdated(key));
  }

  get(key: K): ValueAndTimestamp<V> | null {
    return this.#reader.latest(key).found;
  }

  /** Call it if an inner join ignores a deletion because the row has changed. Without a partner, the new row gets no response. */
  onOutdated(key: K): void {
    const { found, isCached } = this.#outdatedReader.latest(key);
    if (found !== null && !isCached) this.#subscribe(key, found.value);
  }

  #deleteResult(key: K): void {
    const { timestamp, headers } = this.#context.recordContext;
    this.#context.forward({ key, value: null, timestamp, headers });
  }
}
