/** Prepares the requests of `schedule` and `cancelScheduled`. None is written before its topic is known to keep it. */
import type { NetworkClient } from '@millrace/network-client';
import { loadOnDemand } from '@millrace/platform';
import type { ProducerCore } from './producer-core.js';
import type { ProducerRecord } from './producer-record.js';
import { captured, type RecordSerializer } from './record-serializer.js';
import { checkRequestSize } from './schedule-requests.js';
import { targetOf } from '@millrace/config/schedule-topics';
import { headersOf, keyBytes, valueBytes } from './text-bytes.js';

export class RequestSerializer {
  readonly #client: NetworkClient;
  readonly #core: ProducerCore;
  readonly #serializer: RecordSerializer;
  readonly #maxBlockMs: number;
  /** By schedule topic: the check that is under way, or null after it has succeeded. */
  readonly checks: Map<string, Promise<void> | null> = new Map();

  constructor(client: NetworkClient, core: ProducerCore, serializer: RecordSerializer, maxBlockMs: number) {
    this.#client = client;
    this.#core = core;
    this.#serializer = serializer;
    this.#maxBlockMs = maxBlockMs;
  }

  serialize(request: ProducerRecord<unknown, unknown>): ProducerRecord | Promise<ProducerRecord> {
    const { topic } = request;
    const finish = ({ key, value, headers }: ProducerRecord): ProducerRecord => {
      checkRequestSize(keyBytes(key), valueBytes(value), headersOf(headers));
      return { topic, partition: 0, key, value, headers };
    };
    // The subject of a schema is named after the topic in which consumers find the record.
    const written = this.#serializer.serialize({ ...request, topic: targetOf(topic) });
    const finished = written instanceof Promise ? written.then(finish) : finish(written);
    const check = this.#check(topic);
    if (check === null) return finished;
    return Promise.all([finished instanceof Promise ? finished : captured(finished), check]).then(([ready]) => ready);
  }

  /** A topic without metadata may have been deleted since its last check. */
  #check(topic: string): Promise<void> | null {
    const last = this.checks.get(topic);
    if (last instanceof Promise || (last === null && this.#core.topicQueues(topic) !== undefined)) return last;
    const loading = loadOnDemand(this.#client.platform, async () => (await import('./ensure-schedule-topic.js')).ensureScheduleTopic);
    const check = loading.then((ensure) => ensure(this.#client, topic, this.#maxBlockMs));
    this.checks.set(topic, check);
    check.then(
      () => this.checks.set(topic, null),
      (error: Error) => {
        this.checks.delete(topic);
        // Otherwise the requests would wait for the metadata of the topic, and fail without this reason.
        this.#core.blocked.drop(error, topic);
      },
    );
    return check;
  }
}
