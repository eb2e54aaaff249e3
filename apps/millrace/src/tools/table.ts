/** Every tool, by the name of its Kafka counterpart without `kafka-`. A tool is loaded when it is called. */
import type { Tool } from '../cli/tool.js';

export interface ToolEntry {
  summary: string;
  /** Its lines contain keys and values, which must stay as they are. */
  printsRecords?: true;
  load(): Promise<Tool>;
}

export const tools: Readonly<Record<string, ToolEntry>> = {
  start: { summary: 'start a broker and controller on this machine', load: async () => (await import('./start.js')).startTool },
  apply: {
    summary: 'create and update topics, schemas, quotas, users and ACLs from a YAML file',
    load: async () => (await import('./apply/apply.js')).applyTool,
  },
  doctor: {
    summary: 'check the whole cluster, and print how to fix each problem',
    load: async () => (await import('./doctor.js')).doctorTool,
  },
  console: {
    summary: 'serve a web console for a cluster',
    load: async () => (await import('./web-console.js')).webConsoleTool,
  },
  gateway: {
    summary: 'run a WebSocket gateway for browser clients',
    load: async () => (await import('./gateway/gateway.js')).gatewayTool,
  },
  topics: {
    summary: 'create, list, describe, alter, fork and delete topics',
    load: async () => (await import('./topics/short-topics.js')).shortTopicsTool,
  },
  produce: { summary: 'the short form of console-producer', load: async () => (await import('./console/produce.js')).produceTool },
  consume: { summary: 'the short form of console-consumer', load: async () => (await import('./console/consume.js')).consumeTool },
  profile: {
    summary: 'create, list, show, update and delete profiles of clusters',
    load: async () => (await import('./profile/profile.js')).profileTool,
  },
  'console-producer': {
    summary: 'send lines of standard input to a topic',
    load: async () => (await import('./console/console-producer.js')).consoleProducerTool,
  },
  'console-consumer': {
    summary: 'print the records of a topic',
    load: async () => (await import('./console/console-consumer.js')).consoleConsumerTool,
  },
  'console-share-consumer': {
    summary: 'print the records of a topic that a share group delivers',
    load: async () => (await import('./console/console-share-consumer.js')).consoleShareConsumerTool,
  },
  'mirror-maker': {
    summary: 'copy topics to another cluster, continuously',
    load: async () => (await import('./mirror-maker/mirror-maker.js')).mirrorMakerTool,
  },
  backup: {
    summary: 'back up topics and consumer group offsets to a directory',
    load: async () => (await import('./backup/backup-tools.js')).backupTool,
  },
  restore: { summary: 'restore a backup to a cluster', load: async () => (await import('./backup/backup-tools.js')).restoreTool },
  groups: {
    summary: 'list, describe, reset and delete groups of all types',
    load: async () => (await import('./short-groups.js')).shortGroupsTool,
  },
  'dead-letters': {
    summary: 'list and replay the records that a group could not process',
    load: async () => (await import('./dead-letters.js')).deadLettersTool,
  },
  'consumer-groups': {
    summary: 'list, describe, reset and delete consumer groups',
    load: async () => (await import('./consumer-groups/consumer-groups.js')).consumerGroupsTool,
  },
  'share-groups': {
    summary: 'list, describe, reset and delete share groups',
    load: async () => (await import('./share-groups/share-groups.js')).shareGroupsTool,
  },
  'streams-groups': {
    summary: 'list, describe, reset and delete streams groups',
    load: async () => (await import('./streams-groups/streams-groups.js')).streamsGroupsTool,
  },
  'streams-application-reset': {
    summary: 'reset a Kafka Streams application, so that it reprocesses its input',
    load: async () => (await import('./streams-application-reset.js')).streamsApplicationResetTool,
  },
  'get-offsets': { summary: 'print offsets of partitions', load: async () => (await import('./get-offsets.js')).getOffsetsTool },
  'delete-records': {
    summary: 'delete the records of partitions before an offset',
    load: async () => (await import('./delete-records.js')).deleteRecordsTool,
  },
  configs: {
    summary: 'describe and alter settings of topics, brokers and groups',
    load: async () => (await import('./configs/configs.js')).configsTool,
  },
  'client-metrics': {
    summary: 'choose which metrics clients push to the cluster',
    load: async () => (await import('./client-metrics.js')).clientMetricsTool,
  },
  acls: { summary: 'add, remove and list ACLs', load: async () => (await import('./acls.js')).aclsTool },
  'delegation-tokens': {
    summary: 'create, renew, expire and describe delegation tokens',
    load: async () => (await import('./delegation-tokens.js')).delegationTokensTool,
  },
  'reassign-partitions': {
    summary: 'move partitions to other brokers or log directories',
    load: async () => (await import('./reassign/reassign-partitions.js')).reassignPartitionsTool,
  },
  'leader-election': {
    summary: 'run a preferred or unclean leader election',
    load: async () => (await import('./leader-election.js')).leaderElectionTool,
  },
  'log-dirs': {
    summary: 'show the log directories of brokers and the size of their replicas',
    load: async () => (await import('./log-dirs.js')).logDirsTool,
  },
  'log-damage': {
    summary: 'list corrupt offset ranges, or skip unrepairable ones',
    load: async () => (await import('./log-damage.js')).logDamageTool,
  },
  'replica-verification': {
    summary: 'check that all replicas have the same records',
    load: async () => (await import('./replica-verification/replica-verification.js')).replicaVerificationTool,
  },
  cluster: {
    summary: 'start a cluster on this machine with --nodes; show, balance or drain the nodes of a cluster',
    load: async () => (await import('./cluster-tool.js')).clusterTool,
  },
  transactions: {
    summary: 'list and describe transactions, and abort hanging ones',
    load: async () => (await import('./transactions.js')).transactionsTool,
  },
  'metadata-quorum': {
    summary: 'describe the quorum of controllers, and add or remove controllers',
    load: async () => (await import('./quorum/metadata-quorum.js')).metadataQuorumTool,
  },
  features: {
    summary: 'describe, upgrade and downgrade the features of a cluster',
    load: async () => (await import('./features.js')).featuresTool,
  },
  'metadata-shell': {
    summary: 'browse a snapshot or a directory of the metadata log',
    load: async () => (await import('./metadata-shell/metadata-shell.js')).metadataShellTool,
  },
  'dump-log': {
    summary: 'print and check segments, indexes and snapshots',
    printsRecords: true,
    load: async () => (await import('./dump-log/dump-log.js')).dumpLogTool,
  },
  'producer-perf-test': {
    summary: 'measure the throughput and latency of a producer',
    load: async () => (await import('./perf/perf-tools.js')).producerPerfTestTool,
  },
  'consumer-perf-test': {
    summary: 'measure the throughput of a consumer',
    load: async () => (await import('./perf/perf-tools.js')).consumerPerfTestTool,
  },
  'e2e-latency': {
    summary: 'measure end-to-end latency from producer to consumer',
    load: async () => (await import('./perf/perf-tools.js')).e2eLatencyTool,
  },
  'verifiable-producer': {
    summary: 'send numbered records, and print each outcome as JSON',
    load: async () => (await import('./perf/verifiable-tools.js')).verifiableProducerTool,
  },
  'verifiable-consumer': {
    summary: 'read in a group, and print each event as JSON',
    load: async () => (await import('./perf/verifiable-tools.js')).verifiableConsumerTool,
  },
  schema: {
    summary: 'register, check and compare schemas in a registry, and generate types',
    load: async () => (await import('./schema/schema.js')).schemaTool,
  },
  certificates: {
    summary: 'create a CA and TLS certificates, for development',
    load: async () => (await import('./certificates.js')).certificatesTool,
  },
  storage: {
    summary: 'format log directories, and show what they contain',
    load: async () => (await import('./storage/storage.js')).storageTool,
  },
  'broker-api-versions': {
    summary: 'print the API versions that each broker supports',
    load: async () => (await import('./broker-api-versions.js')).brokerApiVersionsTool,
  },
  health: { summary: 'check that a broker responds', load: async () => (await import('./health.js')).healthTool },
  completion: {
    summary: 'print a script for tab completion in bash, zsh or fish',
    load: async () => (await import('./completion.js')).completionTool,
  },
};
