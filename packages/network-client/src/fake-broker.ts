/** A fake broker for tests of clients. The test decides how it responds to each API. */
import type { Connection, Platform } from '@millrace/platform';
import { encodeResponseFrame, Reader, ZERO_UUID, type Decoded } from '@millrace/protocol/internal';
import { decodeRequestHeader } from '@millrace/protocol/internal/apis';
import { apiVersionsApi, type ApiVersionsResponse } from '@millrace/protocol/messages/api-versions';
import { metadataApi, type MetadataResponse } from '@millrace/protocol/messages/metadata';
import { FrameReader, type Api } from './index.js';

/** What a handler may do in place of a response. `no answer` is a deprecated name of `no response`. */
export type Instead = 'close' | 'no response' | 'no answer';
export type Handler<Request, Response> = (request: Decoded<Request>, version: number) => Response | Instead | Promise<Response | Instead>;

export interface FakeTopic {
  topicId: string;
  /** Leader epochs by partition. */
  leaderEpochs: number[];
  /** Leaders by partition. Default: this broker leads all partitions. */
  leaderIds?: number[];
}

export class FakeBroker {
  readonly platform: Platform;
  readonly host: string;
  readonly port = 9092;
  readonly nodeId: number;
  /** Other brokers in its metadata, listed before itself. */
  readonly neighbours: FakeBroker[] = [];
  readonly topics: Map<string, FakeTopic> = new Map();
  /** The number of requests by API name. */
  readonly seen: Map<string, number> = new Map();
  readonly #handlers = new Map<number, { api: Api<unknown, unknown>; handler: Handler<unknown, unknown> }>();
  /** The highest supported version by API key, if it is not the latest. */
  readonly maxVersions: Map<number, number> = new Map();
  /** Finalized levels by feature name. */
  readonly features: Map<string, number> = new Map();

  constructor(platform: Platform, host: string, nodeId: number = 1) {
    this.platform = platform;
    this.host = host;
    this.nodeId = nodeId;
    this.handle(apiVersionsApi, () => this.#versions());
    this.handle(metadataApi, (request) => this.metadata(request.topics?.map(({ name, topicId }) => name ?? this.#nameOf(topicId)) ?? null));
  }

  handle<Request, Response>(api: Api<Request, Response>, handler: Handler<Request, Response>): void {
    this.#handlers.set(api.key, { api: api as Api<unknown, unknown>, handler: handler as Handler<unknown, unknown> });
  }

  async listen(): Promise<void> {
    await this.platform.network.listen({ host: this.host, port: this.port }, (connection) => this.#accept(connection));
  }

  #accept(connection: Connection): void {
    let last: Promise<void> = Promise.resolve();
    const frames = new FrameReader(1 << 27, (frame) => {
      const own = frame.slice();
      // One request at a time, and responses in order, as in Kafka.
      last = last.then(() => this.#respond(connection, own));
    });
    connection.start({ onBytes: (view) => frames.push(view), onDrain: () => {}, onClose: () => {} });
  }

  async #respond(connection: Connection, frame: Uint8Array): Promise<void> {
    const reader = new Reader(frame);
    const header = decodeRequestHeader(reader);
    const known = this.#handlers.get(header.requestApiKey);
    if (known === undefined) return connection.destroy();
    const { api, handler } = known;
    this.seen.set(api.name, (this.seen.get(api.name) ?? 0) + 1);
    const version = header.requestApiVersion;
    const limit = this.maxVersions.get(api.key) ?? api.request.maxVersion;
    if (version > limit) {
      // Only ApiVersions has a response then, in version 0.
      if (api !== (apiVersionsApi as Api<unknown, unknown>)) return connection.destroy();
      connection.writeAll(
        encodeResponseFrame(header.correlationId, apiVersionsApi.response, { ...this.#versions(), errorCode: 35 }, 0) as Uint8Array[],
      );
      return;
    }
    const response = await handler(api.request.decode(reader, version), version);
    if (response === 'close') return connection.destroy();
    if (response === 'no response' || response === 'no answer') return;
    connection.writeAll(encodeResponseFrame(header.correlationId, api.response, response, version) as Uint8Array[]);
  }

  #nameOf(topicId: string): string {
    return [...this.topics].find(([, topic]) => topic.topicId === topicId)?.[0] ?? '';
  }

  #versions(): ApiVersionsResponse {
    const apiKeys = [...this.#handlers.values()].map(({ api }) => ({
      apiKey: api.key,
      minVersion: api.request.minVersion,
      maxVersion: this.maxVersions.get(api.key) ?? api.request.maxVersion,
    }));
    const finalizedFeatures = [...this.features].map(([name, level]) => ({ name, maxVersionLevel: level, minVersionLevel: level }));
    return { errorCode: 0, apiKeys, finalizedFeaturesEpoch: this.features.size, finalizedFeatures };
  }

  /** The Metadata response for these topics, or for all. */
  metadata(names: readonly string[] | null): MetadataResponse {
    return {
      brokers: [...this.neighbours, this].map(({ nodeId, host, port }) => ({ nodeId, host, port })),
      clusterId: 'fake',
      controllerId: this.nodeId,
      topics: (names ?? [...this.topics.keys()]).map((name) => {
        const topic = this.topics.get(name);
        const partitions = (topic?.leaderEpochs ?? []).map((leaderEpoch, partitionIndex) => {
          const leaderId = topic?.leaderIds?.[partitionIndex] ?? this.nodeId;
          return {
            errorCode: 0,
            partitionIndex,
            leaderId,
            leaderEpoch,
            replicaNodes: [leaderId],
            isrNodes: [leaderId],
            offlineReplicas: [],
          };
        });
        return {
          errorCode: topic === undefined ? 3 : 0,
          name,
          topicId: topic?.topicId ?? ZERO_UUID,
          isInternal: false,
          partitions,
        };
      }),
      errorCode: 0,
    };
  }
}
