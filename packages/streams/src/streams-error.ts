/** A program that cannot run, or a record that it cannot process. */
export class StreamsError extends Error {
  override readonly name: string = 'StreamsError';
}

/** A mistake or a limit of the program, not of a record. It is never skipped, because that would drop every record. */
export class ProgramError extends StreamsError {}

/** A topology that cannot be built. The messages are those of Apache Kafka. */
export class TopologyError extends StreamsError {
  override readonly name: string = 'TopologyError';

  constructor(message: string) {
    super(`Invalid topology: ${message}`);
  }
}

/** The tasks of this instance must begin again: the group has gone on without it, the topics have changed, or a registry is away. */
export class TasksLost extends StreamsError {
  override readonly name = 'TasksLost';
}

/** Its remedy includes a reset of the application. The task adds the command. */
export class NeedsReset extends ProgramError {}
