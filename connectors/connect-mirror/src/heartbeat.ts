/** Writes a record each second, so that the delay of copies can be measured, and a cluster shows which others it gets data from. */
import { defineSource, type SourceConnector } from '@millrace/connect';
import { Chores } from './chores.js';
import { Clients, clusterOptions, ensureCompactedTopic } from './options.js';
import { encodeHeartbeat } from './records.js';
import { HEARTBEATS_TOPIC } from './replication-policy.js';
import { check, unsupported } from './option-rules.js';

export const mirrorHeartbeat: SourceConnector = defineSource({
  name: 'org.apache.kafka.connect.mirror.MirrorHeartbeatConnector',
  version: '4.4.0',
  unsupported,
  check: (options, config) => check(options, config),
  options: {
    ...clusterOptions,
    'emit.heartbeats.enabled': { type: 'BOOLEAN', default: true, importance: 'LOW', doc: 'Whether heartbeats are written.' },
    'emit.heartbeats.interval.seconds': {
      type: 'LONG',
      default: 1,
      check: '[1,...]',
      importance: 'LOW',
      doc: 'The time between two heartbeats.',
    },
    'heartbeats.topic.replication.factor': {
      type: 'SHORT',
      default: null,
      importance: 'LOW',
      doc: 'The replication factor of the `heartbeats` topic. It is reduced to the number of brokers. If unset, it is one replica on each machine, up to three.',
    },
  },
  tasks: (options) => (options['emit.heartbeats.enabled'] ? [{}] : []),
  async *read(context) {
    const { options, signal, sleep, platform } = context;
    await using admin = new Clients(context).admin('target');
    await new Chores(context).retryOutages(`create topic ${HEARTBEATS_TOPIC}`, () =>
      ensureCompactedTopic(admin, HEARTBEATS_TOPIC, options['heartbeats.topic.replication.factor'], context.logger),
    );
    const [source, target] = [options['source.cluster.alias'], options['target.cluster.alias']];
    while (!signal.aborted) {
      const timestamp = platform.clock.now();
      yield [
        {
          topic: HEARTBEATS_TOPIC,
          partition: 0,
          timestamp,
          ...encodeHeartbeat(source, target, timestamp),
          sourcePartition: { sourceClusterAlias: source, targetClusterAlias: target },
          sourceOffset: { offset: 0 },
        },
      ];
      await sleep(options['emit.heartbeats.interval.seconds'] * 1_000);
    }
  },
});
