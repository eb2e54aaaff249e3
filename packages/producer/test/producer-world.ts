/** A producer and a fake broker with idempotent logs in a simulated world. */
import { FakeBroker, type FakeTopic } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { produceApi } from '@millrace/protocol/messages/produce';
import { Producer, type Data, type ProducerOptions } from '../src/index.js';
import { FakePartitionLog } from './fake-partition-log.js';

export const TOPIC_ID = 'BBBBBBBBBBBBBBBBBBBBBB';

/**
 * What goes wrong with a batch: an error code refuses it; with 'lost response' the broker writes it and closes the connection; with
 * 'late replicas' it writes it, but the replicas do not have it in time; with 'old leader' it does not know yet that it leads the partition.
 */
export type Fault = number | 'lost response' | 'lost request' | 'late replicas' | 'old leader';

export class ProducerWorld {
  readonly simulation: Simulation;
  readonly broker: FakeBroker;
  readonly topic: Required<FakeTopic>;
  /** By partition of topic 't'. */
  readonly logs: FakePartitionLog[];
  /** Called for each batch; undefined lets it pass. */
  fault: (bytes: Uint8Array, partition: number, topicId: string, nodeId: number) => Fault | undefined = () => undefined;
  /** Awaited after the batches are written and before the response is sent. */
  beforeResponse: () => Promise<void> = () => Promise.resolve();
  /** Produce requests received. */
  requests = 0;
  readonly produceVersions: number[] = [];
  /** Producer ids assigned. */
  identities = 0;

  constructor(seed: number, partitions = 1) {
    this.simulation = new Simulation(seed);
    this.logs = Array.from({ length: partitions }, () => new FakePartitionLog());
    this.topic = { topicId: TOPIC_ID, leaderEpochs: this.logs.map(() => 0), leaderIds: this.logs.map(() => 1) };
    this.broker = this.#broker('broker', 1);
  }

  /** Adds broker 2, which leads no partitions until `topic` says so. */
  async addBroker(): Promise<void> {
    const other = this.#broker('other', 2);
    this.broker.neighbours.push(other);
    other.neighbours.push(this.broker);
    await other.listen();
  }

  #broker(host: string, nodeId: number): FakeBroker {
    const broker = new FakeBroker(this.simulation.node(host).platform, host, nodeId);
    broker.topics.set('t', this.topic);
    broker.handle(initProducerIdApi, () => ({
      throttleTimeMs: 0,
      errorCode: 0,
      producerId: 40 + this.identities++,
      producerEpoch: 0,
    }));
    broker.handle(produceApi, async (request, version) => {
      this.requests++;
      this.produceVersions.push(version);
      let closes = false;
      const responses = request.topicData.map(({ name, topicId: id, partitionData }) => ({
        ...(version >= 13 ? { topicId: id } : { name }),
        partitionResponses: partitionData.map(({ index, records }) => {
          const fault = this.fault(records!, index, id, nodeId);
          closes ||= fault === 'lost response' || fault === 'lost request';
          if (typeof fault === 'number') return { index, errorCode: fault, baseOffset: -1 };
          if (fault === 'lost request') return { index, errorCode: ErrorCode.NONE, baseOffset: -1 };
          if (fault === 'old leader') {
            const currentLeader = { leaderId: 2, leaderEpoch: this.topic.leaderEpochs[index]! - 1 };
            return { index, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, baseOffset: -1, currentLeader };
          }
          const result = this.logs[index]!.append(records!);
          const isLate = fault === 'late replicas' && result.errorCode === ErrorCode.NONE;
          return isLate ? { index, errorCode: ErrorCode.REQUEST_TIMED_OUT, baseOffset: -1 } : { index, ...result };
        }),
      }));
      await this.beforeResponse();
      if (request.acks === 0) return 'no response';
      return closes ? 'close' : { responses };
    });
    return broker;
  }

  producer<K = Data, V = Data>(options: Partial<ProducerOptions<K, V>> = {}): Producer<K, V> {
    return new Producer<K, V>({ bootstrapServers: 'broker:9092', platform: this.simulation.node('client').platform, ...options });
  }

  /** Lets the broker listen and runs the simulation until `story` is over. */
  async run<T>(story: () => Promise<T>): Promise<T> {
    return this.simulation.complete(this.broker.listen().then(story));
  }
}
