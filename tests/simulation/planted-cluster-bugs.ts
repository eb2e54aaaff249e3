/**
 * Bugs of clusters that the simulation must find. Each changes methods of running objects when a node has started, so that the code
 * needs no switch for it.
 */
import type { RunningNode } from '@millrace/broker';
import type { StoryOptions } from './one-broker.js';
import type { PlantedBug } from './planted-bugs.js';

type Partition = NonNullable<ReturnType<RunningNode['node']['partitions']['get']>>;
type InSyncReplicas = NonNullable<Partition['replicas']>;
type ActiveController = NonNullable<RunningNode['activeController']>;
type VoteRequest = Extract<Parameters<RunningNode['node']['quorum']['handle']>[0], { type: 'vote' }>;
type Controller = Parameters<Parameters<ActiveController['decide']>[0]>[0];

/** Changes every partition of every node, from the start of its node or from its creation on. */
export function inPartitions(change: (partition: Partition, nodeId: number) => void): StoryOptions {
  return {
    onStarted: ({ node }) => {
      const { partitions, nodeId } = node;
      const add = partitions.add.bind(partitions);
      partitions.add = (partition) => {
        change(partition, nodeId);
        add(partition);
      };
      for (const partition of partitions.all()) change(partition, nodeId);
    },
  };
}

/** Runs after each change of a partition's metadata, and once at the beginning. */
function afterUpdates(act: (partition: Partition, hadLed: boolean) => void): StoryOptions {
  return inPartitions((partition) => {
    const update = partition.update.bind(partition);
    partition.update = (registration) => {
      const hadLed = partition.isLeader;
      const hasChanged = update(registration);
      act(partition, hadLed);
      return hasChanged;
    };
    act(partition, false);
  });
}

/** Changes what leaders know about their followers. */
export function inLeaders(change: (replicas: InSyncReplicas) => void): StoryOptions {
  const changed = new WeakSet<InSyncReplicas>();
  return afterUpdates(({ replicas }) => {
    if (replicas === null || changed.has(replicas)) return;
    changed.add(replicas);
    change(replicas);
  });
}

/** Changes the requests of other controllers, before the voters see them. */
function inVoters(change: (request: VoteRequest) => VoteRequest): StoryOptions {
  return {
    onStarted: ({ node }) => {
      const handle = node.quorum.handle.bind(node.quorum);
      node.quorum.handle = (request) => handle(request.type === 'vote' ? change(request) : request);
    },
  };
}

function inControllers(change: (controller: Controller) => void): StoryOptions {
  const changed = new WeakSet<Controller>();
  return {
    onStarted: ({ activeController }) => {
      if (activeController === null) return;
      const decide = activeController.decide.bind(activeController);
      activeController.decide = (make, until) =>
        decide((controller, context) => {
          if (!changed.has(controller)) change(controller);
          changed.add(controller);
          return make(controller, context);
        }, until);
    },
  };
}

const lost =
  /was given out after|became the leader of epoch \d+ with a log that ends at|where \d+ belongs|was on the disk|stands at \d+ already|is committed at \d+, and \d+ was acknowledged|was acknowledged, and \S+ before/;
const lostMetadata =
  /was made, and is not there|was deleted, and is there again|was made with id|had \d+ partitions|became the leader|are leaders|not (done|acknowledged) within/;

export const plantedClusterBugs: readonly PlantedBug[] = [
  {
    name: 'the high watermark does not wait for followers',
    likelySeed: 7,
    found: lost,
    plant: () =>
      inLeaders((replicas) => {
        replicas.highWatermark = (ownOffset) => ownOffset;
      }),
  },
  {
    name: 'followers truncate to their high watermark when the leader changes',
    found: lost,
    plant: () =>
      afterUpdates((partition) => {
        if (!partition.isLeader) partition.truncateTo(partition.log.highWatermark);
      }),
  },
  {
    name: 'followers keep a record too many where their log differs from that of the leader',
    likelySeed: 3,
    found: /in sync are|had \d+ before|on the disk|was given out after|has fewer in-sync replicas/,
    plant: () =>
      inPartitions((partition) => {
        const truncate = partition.truncateToEpoch.bind(partition);
        partition.truncateToEpoch = (epoch, endOffset) => truncate(epoch, endOffset + 1);
        Object.defineProperty(partition.log, 'latestEpoch', { get: () => partition.leaderEpoch });
      }),
  },
  {
    name: 'leaders count records as replicated when they send them',
    likelySeed: 3,
    // A follower that is elected before it has written the records has a high watermark beyond them.
    found: new RegExp(`${lost.source}|offsets are not in order`),
    plant: () =>
      inLeaders((replicas) => {
        const record = replicas.recordFetch.bind(replicas);
        replicas.recordFetch = (id, brokerEpoch, _fetchOffset, logStartOffset, leaderEndOffset, now) =>
          record(id, brokerEpoch, leaderEndOffset, logStartOffset, leaderEndOffset, now);
      }),
  },
  {
    name: 'a leader continues when another one was elected',
    found: /in sync are|not acknowledged within|is not done|are leaders in epoch/,
    plant: () =>
      inPartitions((partition) => {
        const update = partition.update.bind(partition);
        partition.update = (registration) => !partition.isLeader && update(registration);
      }),
  },
  {
    name: 'the controller gives the same producer IDs to several brokers',
    found: /stands at \d+ already|comes after number|was acknowledged, and \S+ before/,
    plant: () =>
      inControllers((controller) => {
        const allocate = controller.allocateProducerIds.bind(controller);
        controller.allocateProducerIds = (request) => {
          const decision = allocate(request);
          return { ...decision, response: { ...decision.response, producerIdStart: 0 } };
        };
      }),
  },
  {
    name: 'acks=all is acknowledged before the records are replicated',
    found: /was acknowledged at offset/,
    plant: () =>
      inPartitions((partition) => {
        partition.writes.whenCommitted = (_offset, run) => run(0);
      }),
  },
  {
    name: 'a new leader does not know the last batches of producers',
    found: /stands at \d+ already|comes after number|is not over|producers are done/,
    plant: () =>
      afterUpdates(({ isLeader, log }, hadLed) => {
        if (isLeader && !hadLed) log.producerState.clear(log.logEndOffset);
      }),
  },
  {
    name: 'followers delete records that the leader still has',
    found: /the log begins at \d+, and nobody deleted records|where \d+ belongs/,
    plant: () =>
      inPartitions((partition) => {
        const append = partition.appendAsFollower.bind(partition);
        partition.appendAsFollower = (records, highWatermark, logStartOffset) => append(records, highWatermark, logStartOffset + 3);
      }),
  },
  {
    name: 'min.insync.replicas is ignored',
    found: /records were committed by \d+ alone, and min.insync.replicas is 2/,
    plant: () =>
      inPartitions(({ log }) => {
        const update = log.updateConfig.bind(log);
        log.updateConfig = (config) => update({ ...config, minInSyncReplicas: 1 });
        log.updateConfig(log.config);
      }),
  },
  {
    name: 'the controller elects leaders that are not in sync',
    likelySeed: 5,
    // A leader without the latest records can also keep producers waiting before anybody reads the gap, or have a high watermark
    // beyond what it has written.
    found: new RegExp(`${lost.source}|not acknowledged within|offsets are not in order`),
    plant: () =>
      inControllers((controller) => {
        const alter = controller.alterPartition.bind(controller);
        // A leader asks to drop a replica, and the controller makes this replica the leader.
        controller.alterPartition = (request) => {
          const decision = alter(request);
          for (const record of decision.records) {
            if (record.type !== 'PartitionChangeRecord') continue;
            const { topicId, partitionId, isr } = record.record;
            const { replicas } = controller.image.partition(topicId, partitionId)!;
            const other = replicas.find((id) => isr?.includes(id) !== true);
            if (other !== undefined) Object.assign(record.record, { leader: other, isr: [...(isr ?? []), other] });
          }
          return decision;
        };
      }),
  },
  {
    name: 'the controller responds before its decision is committed',
    found:
      /was made, and is not there|was deleted, and is there again|was made with id|had \d+ partitions|became the leader|not acknowledged within/,
    plant: () => ({
      onStarted: ({ activeController }) => {
        if (activeController === null) return;
        const decide = activeController.decide.bind(activeController);
        activeController.decide = <R>(make: Parameters<typeof decide<R>>[0]) =>
          new Promise<R>((resolve, reject) => {
            decide<R>((controller, context) => {
              const decision = make(controller, context);
              resolve(decision.response);
              return decision;
            }).catch(reject);
          });
      },
    }),
  },
  {
    name: 'the controller does not wait for the new replicas of a reassignment',
    likelySeed: 4,
    found: lost,
    plant: () =>
      inControllers((controller) => {
        const alter = controller.alterPartitionReassignments.bind(controller);
        controller.alterPartitionReassignments = (request) => {
          const decision = alter(request);
          for (const record of decision.records) {
            if (record.type !== 'PartitionChangeRecord') continue;
            const { addingReplicas, removingReplicas, replicas } = record.record;
            if ((addingReplicas?.length ?? 0) === 0 || replicas === null || replicas === undefined) continue;
            const target = replicas.filter((id) => removingReplicas?.includes(id) !== true);
            Object.assign(record.record, {
              replicas: target,
              isr: target,
              leader: target[0],
              addingReplicas: [],
              removingReplicas: [],
              directories: null,
            });
          }
          return decision;
        };
      }),
  },
  {
    name: 'replicas join the in-sync set before they have all committed records',
    likelySeed: 24,
    // A leader that was elected without the records takes the high watermark for its own.
    found: new RegExp(`${lost.source}|offsets are not in order`),
    plant: () =>
      inLeaders((replicas) => {
        replicas.withJoining = (id) => (replicas.hasPendingChange || replicas.isr.includes(id) ? null : [...replicas.isr, id]);
      }),
  },
  {
    name: 'voters elect a controller that lacks committed records',
    likelySeed: 9,
    found: lostMetadata,
    plant: () => inVoters((request) => ({ ...request, lastEpoch: request.candidateEpoch - 1, logEndOffset: 2 ** 52 })),
  },
];
