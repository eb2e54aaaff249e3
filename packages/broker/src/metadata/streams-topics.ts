import { isRetriableFailure } from '@millrace/network-client';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import { createTopicsApi, type CreateTopicsRequestCreatableTopic } from '@millrace/protocol/messages/create-topics';
import type { TopicCreationParts } from './auto-create-topics.js';
import { withinRoom } from './partition-room.js';

/** The errors of more topics are forgotten, and their creation is tried again earlier. */
const MAX_ERRORS = 1_000;

interface Failure {
  readonly reason: string;
  readonly retryMs: number;
}

/** Creates the internal topics of streams groups. Heartbeats do not wait for it. Later ones return why it failed. */
export class StreamsTopics {
  readonly #beingCreated = new Set<string>();
  readonly #failures = new Map<string, Failure>();

  /**
   * Creates the topics, except those that failed less than `retryAfterMs` ago.
   * @returns the reasons of these failures by topic
   */
  create(node: TopicCreationParts, topics: readonly CreateTopicsRequestCreatableTopic[], retryAfterMs: number): Map<string, string> {
    const now = node.platform.clock.monotonic();
    for (const [name, { retryMs }] of this.#failures) if (retryMs <= now) this.#failures.delete(name);
    const missing = topics.filter(({ name }) => !this.#failures.has(name) && !this.#beingCreated.has(name));
    if (missing.length > 0) void this.#send(node, missing, retryAfterMs);
    return new Map(
      topics.flatMap(({ name }) => [[name, this.#failures.get(name)?.reason ?? '']] as const).filter(([, reason]) => reason !== ''),
    );
  }

  async #send(node: TopicCreationParts, topics: CreateTopicsRequestCreatableTopic[], retryAfterMs: number): Promise<void> {
    const timeoutMs = node.controller.clientTimeoutMs;
    const fail = (name: string, reason: string): void => {
      if (this.#failures.size < MAX_ERRORS) this.#failures.set(name, { reason, retryMs: node.platform.clock.monotonic() + retryAfterMs });
    };
    for (const { name } of topics) this.#beingCreated.add(name);
    try {
      const request = { topics, timeoutMs, validateOnly: false };
      const response = await withinRoom(node, 'topics', request, (part) => node.controller.send(createTopicsApi, part, timeoutMs));
      for (const { name, errorCode, errorMessage: message } of response.topics) {
        // Another member may have had them created at the same time.
        if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
        fail(name, message ?? errorMessage(errorCode));
      }
    } catch (error) {
      if (!isRetriableFailure(error))
        node.platform.logger.error('cannot create the internal topics of a streams group', { error: String(error) });
      for (const { name } of topics) fail(name, (error as Error).message);
    }
    for (const { name } of topics) this.#beingCreated.delete(name);
  }
}
