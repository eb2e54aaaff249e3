/** The defaults of topics. */
import type { Setting } from '../../setting.js';

export const topicDefaultSettings: readonly Setting[] = [
  { name: 'auto.create.topics.enable', type: 'BOOLEAN', default: 'true', importance: 'HIGH', update: 'read-only', doc: 'Whether a topic is created when a client first uses it.' },
  { name: 'delete.topic.enable', type: 'BOOLEAN', default: 'true', importance: 'HIGH', update: 'read-only', doc: 'Whether topics can be deleted.' },
  { name: 'num.partitions', type: 'INT', default: '1', check: '[1,...]', importance: 'MEDIUM', update: 'read-only', doc: 'The default number of partitions of a new topic. CreateTopics uses the controller\'s value. Automatic topic creation uses the broker\'s value if it is set.' },
  { name: 'default.replication.factor', type: 'INT', default: '3', importance: 'MEDIUM', update: 'read-only', doc: 'The default number of replicas of a new topic. If unset, a cluster of one or two machines keeps one replica on each. CreateTopics uses the controller\'s value. Automatic topic creation uses the broker\'s value if it is set.' },
  { name: 'min.insync.replicas', type: 'INT', default: '1', check: '[1,...]', importance: 'HIGH', update: 'cluster-wide', doc: 'With `acks=all`, the minimum number of in-sync replicas for a write to succeed. If unset, a new cluster stores 2 for all brokers, unless `offsets.topic.replication.factor` is below 3. As a dynamic setting, it can be set only for all brokers.' },
  { name: 'message.max.bytes', type: 'INT', default: '1048588', check: '[0,...]', importance: 'HIGH', update: 'cluster-wide', doc: 'The maximum size of a record batch, after compression.' },
  { name: 'max.decompressed.message.bytes', type: 'INT', default: '2147483639', check: '[1,...,2147483639]', importance: 'MEDIUM', update: 'cluster-wide', doc: 'The maximum size of a batch after decompression. With the default value, Millrace enforces a limit of 128 MiB.' },
  { name: 'compression.type', type: 'STRING', default: 'producer', check: '[uncompressed, zstd, lz4, snappy, gzip, producer]', importance: 'HIGH', update: 'cluster-wide', doc: 'The compression of stored batches; `producer` keeps the codec of the producer.' },
  { name: 'compression.gzip.level', type: 'INT', default: '-1', check: '[1,...,9] or -1', importance: 'MEDIUM', update: 'cluster-wide', doc: 'The gzip level if the broker compresses batches; -1 means the default of gzip.' },
  { name: 'compression.lz4.level', type: 'INT', default: '9', check: '[1,...,17]', importance: 'MEDIUM', update: 'cluster-wide', doc: 'The lz4 level if the broker compresses batches.' },
  { name: 'compression.zstd.level', type: 'INT', default: '3', check: '[-131072,...,22]', importance: 'MEDIUM', update: 'cluster-wide', doc: 'The zstd level if the broker compresses batches.' },
  { name: 'create.topic.policy.class.name', type: 'CLASS', default: null, importance: 'LOW', update: 'read-only', doc: 'A plug-in class that can reject new topics.' },
  { name: 'alter.config.policy.class.name', type: 'CLASS', default: null, importance: 'LOW', update: 'read-only', doc: 'A plug-in class that can reject changes of settings.' },
  { name: 'max.request.partition.size.limit', type: 'INT', default: '2000', check: '[1,...]', importance: 'MEDIUM', update: 'read-only', doc: 'The maximum number of partitions in one DescribeTopicPartitions response.' },
  { name: 'errors.deadletterqueue.auto.create.topics.enable', type: 'BOOLEAN', default: 'true', importance: 'MEDIUM', update: 'cluster-wide', doc: 'Whether dead-letter topics of share groups are created automatically.' },
  { name: 'errors.deadletterqueue.topic.name.prefix', type: 'STRING', default: 'dlq.', importance: 'MEDIUM', update: 'cluster-wide', doc: 'The prefix that the name of a dead-letter topic must have.' },
];
