/** The reason why a node cannot start, as a message for the person who started it. */
export class StartError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'StartError';
  }
}

/** The signal of the caller ended the start while the node waited for its cluster. The node has stopped cleanly. */
export class StartCancelledError extends StartError {
  constructor() {
    super('the start was cancelled');
    this.name = 'StartCancelledError';
  }
}
