/**
 * What the cores of this package have in common, so that one driver runs them all. A request is decided without changing anything. The
 * driver appends and replays the records, advances the events, sets the deadlines, and sends the responses when the high watermark has
 * passed the end of the replayed records.
 */

/** Time and randomness for one request. */
export interface RequestMeans {
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Returns a new random UUID in its 22-character form. */
  readonly random: () => string;
  /** Identifies the request. It is returned with the response, which may come much later. */
  readonly token: unknown;
}

/** The response to one request. Each token gets at most one. */
export interface CoordinatorResponse {
  readonly token: unknown;
  /** The response message of the request's API, ready to encode at the version of the request. */
  readonly body: unknown;
}

/** {@link CoordinatorCore.deadline} must be called with this ID at this time. Null cancels the deadline. */
export interface Deadline {
  readonly id: string;
  readonly atMs: number | null;
  /** If the deadline is already set, it stays as it is. */
  readonly onlyIfAbsent?: true;
}

/** For the log of the node. The message is the same for all events of a kind. */
export interface CoordinatorLogEvent {
  readonly message: string;
  readonly fields: Record<string, unknown>;
}

export interface CoordinatorDecision<Record, Event, Effect = never> {
  /** Appended as one batch, unless the decision says otherwise. */
  readonly records: readonly Record[];
  readonly events: readonly Event[];
  readonly responses: readonly CoordinatorResponse[];
  readonly deadlines: readonly Deadline[];
  /** The records belong to the transaction of this producer, and count only when it commits. */
  readonly producer?: { readonly producerId: number; readonly producerEpoch: number };
  /** What the driver must do elsewhere, such as a request to another broker. Like the responses, it waits for the high watermark. */
  readonly effects?: readonly Effect[];
  /** Logged unless the records are refused. */
  readonly logEvents?: readonly CoordinatorLogEvent[];
}

/** Where a record is in the log, and whose it is; -1 outside of transactions. */
export interface LogPosition {
  readonly offset: number;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface CoordinatorCore<Record, Event, Effect = never> {
  /** Called once, when the whole log is replayed. */
  onLoaded(now: number): CoordinatorDecision<Record, Event, Effect>;
  deadline(id: string, now: number): CoordinatorDecision<Record, Event, Effect>;
  /** Changes logged state. */
  replay(record: Record, at: LogPosition): void;
  /** A transaction in this log was committed or aborted. */
  replayMarker(producerId: number, committed: boolean): void;
  /** Changes volatile state. */
  advance(event: Event, now: number): void;
}
