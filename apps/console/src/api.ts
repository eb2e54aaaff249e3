/** The JSON that the server sends to the pages. Times are milliseconds since the epoch. */
import type { ResetEffect } from '@millrace/rules/reset-plan';

export interface ApiError {
  /** Such as `UNKNOWN_TOPIC_OR_PARTITION`, `UNREACHABLE` or `READ_ONLY`. */
  readonly code: string;
  readonly message: string;
  /** What the client reported, if `message` does not have it. */
  readonly detail?: string;
  /** The change may have been made, or may still be made. */
  readonly isOutcomeUnknown?: boolean;
}

export const UNKNOWN_OUTCOME = 'It is unknown whether the change was made. Check that before you repeat it.';

/** The header with a random ID of a change. The console makes no second change with that ID, and can stop an import by it. */
export const ID_HEADER = 'millrace-request-id';

/** The header that says how many milliseconds ago the cluster was asked. Without it, that was just now. */
export const AGE_HEADER = 'millrace-age-ms';

export interface ClusterStatus {
  /** The registered brokers that do not respond. */
  readonly down: readonly { readonly nodeId: number; readonly isFenced: boolean; readonly error: string }[];
  /** No address responds. */
  readonly isUnreachable: boolean;
  readonly lacksController: boolean;
}

/** Viewers see everything but secrets. Editors change topics, records, groups, schemas and connectors. Administrators change everything. */
export type Role = 'viewer' | 'editor' | 'admin';

/** The most powerful first. */
export const roles: readonly Role[] = ['admin', 'editor', 'viewer'];

export interface LoginChoices {
  readonly hasPasswords: boolean;
  readonly hasOpenId: boolean;
  /** Why the last login at the OpenID provider failed. */
  readonly problem: string | null;
}

export interface ConsoleSettings {
  readonly bootstrapServers: string;
  /** Whether Kafka's tools need a properties file to connect, for TLS or a login. */
  readonly isSecured: boolean;
  readonly hasSchemaRegistry: boolean;
  /** Where the Connect worker is; null without one. */
  readonly connectUrl: string | null;
  /** Whether the brokers serve metrics that the console knows of. */
  readonly hasMetrics: boolean;
  /** Who is logged in; null if the console has no login. */
  readonly user: string | null;
  readonly isReadOnly: boolean;
  readonly isAdmin: boolean;
}

export interface TopicRow {
  readonly name: string;
  /** A topic of Kafka itself, of a schema registry, of Connect or of MirrorMaker. */
  readonly isInternal: boolean;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly withoutLeader: number;
  readonly underReplicated: number;
  /** End offsets minus start offsets; null if unknown. A compacted topic has fewer records. */
  readonly records: number | null;
  /** On the disks of all replicas; null if unknown. */
  readonly bytes: number | null;
  /** Records that were written per second; null until it is measured. */
  readonly rate: number | null;
}

/** `cleanup.policy`, `retention.ms` and `retention.bytes`. -1 means no limit. */
export interface Retention {
  readonly policy: string;
  readonly ms: number;
  readonly bytes: number;
}

export interface ListedTopic extends TopicRow {
  /** Null if unknown. */
  readonly retention: Retention | null;
}

export interface PartitionRow {
  readonly partition: number;
  readonly leader: number | null;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly startOffset: number | null;
  readonly endOffset: number | null;
  /** Of the leader's replica. */
  readonly bytes: number | null;
}

export interface ConfigRow {
  readonly name: string;
  readonly value: string | null;
  readonly isDefault: boolean;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  readonly source: string;
  /** Such as `BOOLEAN` or `LONG`. */
  readonly type: string;
  readonly documentation: string | null;
  /** Every place where it is set, the one in force first. */
  readonly synonyms: readonly { readonly name: string; readonly value: string | null; readonly source: string }[];
}

/** Where the replicas of a topic are. */
export type TopicReplicas = Pick<TopicDetails, 'name' | 'replicationFactor' | 'partitionRows'>;

export interface BrokerDetails {
  readonly nodeId: number;
  readonly configs: readonly ConfigRow[];
}

/** By the address of each broker's metrics. */
export interface BrokerCharts {
  /** Bytes per second. */
  readonly received: Readonly<Record<string, History>>;
  readonly sent: Readonly<Record<string, History>>;
  /** Per second. */
  readonly requests: Readonly<Record<string, History>>;
  /** How long 99 % of the Produce requests take at most. */
  readonly produceMs: Readonly<Record<string, History>>;
  readonly problems: readonly string[];
}

/** A change of one setting. */
export interface ConfigRequest {
  readonly name: string;
  /** Null removes it, so that the next place in force counts. */
  readonly value: string | null;
  /** For brokers: changes the default of all of them. */
  readonly isForAll?: boolean;
}

/** A change of one setting for several topics, or for a broker. Topics without a value of their own inherit that of the broker. */
export type LossRequest = ConfigRequest & ({ readonly topics: readonly string[] } | { readonly broker: number });

/** How a change of a setting can lose data of one topic. */
export interface TopicLoss {
  readonly topic: string;
  readonly consequence: string;
  /** The most records that it deletes at once. Null if the loss comes later, or if they cannot be counted. */
  readonly records: number | null;
}

/** Values that were measured while a page was open. The lists have the same length. */
export interface History {
  readonly times: readonly number[];
  readonly values: readonly (number | null)[];
}

export interface TopicDetails extends TopicRow {
  readonly topicId: string;
  readonly partitionRows: readonly PartitionRow[];
  readonly configs: readonly ConfigRow[];
  readonly rateHistory: History;
  readonly bytesHistory: History;
  readonly groups: readonly GroupRow[];
  /** By partition: the group that is furthest behind. Partitions without a committed offset are missing. */
  readonly lags: Readonly<Record<number, { readonly groupId: string; readonly lag: number }>>;
}

export interface BrokerRow {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  readonly leaders: number;
  readonly replicas: number;
  readonly bytes: number | null;
  /** Of its log directories; null if the broker does not return it. */
  readonly totalBytes: number | null;
  readonly usableBytes: number | null;
  readonly problems: readonly string[];
}

export interface QuorumRow {
  readonly nodeId: number;
  readonly role: 'leader' | 'voter' | 'observer';
  readonly logEndOffset: number;
  readonly lag: number;
}

/** One thing that an operator should look at. */
export interface Problem {
  readonly severity: 'error' | 'warning';
  readonly title: string;
  readonly detail: string;
  /** The message of the failed request or connection. */
  readonly error?: string;
  /** The page that shows more. */
  readonly link: string;
  /** For the findings of `millrace doctor`: what to do, and the commands for it. */
  readonly advice?: string;
  readonly commands?: readonly string[];
  /** The topic whose scheduled records no scheduler reads. */
  readonly withoutScheduler?: string;
}

export interface Overview {
  /** The time since the cluster was asked. */
  readonly ageMs: number;
  /** The cluster has been asked again, and is slow to respond. */
  readonly isLate: boolean;
  readonly clusterId: string;
  readonly brokers: readonly BrokerRow[];
  /** False while the checks wait for a node. `quorum` is null then, and `problems` lacks their findings. */
  readonly isExamined: boolean;
  readonly quorum: { readonly leaderId: number; readonly leaderEpoch: number; readonly replicas: readonly QuorumRow[] } | null;
  /** Without the internal ones. */
  readonly topics: number;
  readonly internalTopics: number;
  /** With the internal ones. */
  readonly partitions: number;
  readonly internalPartitions: number;
  readonly groups: number | null;
  readonly bytes: number | null;
  readonly rate: number | null;
  readonly rateHistory: History;
  readonly busiest: readonly TopicRow[];
  readonly problems: readonly Problem[];
}

export interface GroupRow {
  readonly groupId: string;
  readonly state: string;
  /** `classic`, `consumer`, `share` or `streams`. */
  readonly type: string;
  readonly topics: readonly string[];
  /** Null without committed offsets. */
  readonly lag: number | null;
  /** An offset is beyond the end of its partition, which has a negative lag then. */
  readonly isBeyondEnd?: boolean;
}

export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
  readonly committed: number | null;
  readonly end: number | null;
  readonly lag: number | null;
  readonly memberId: string | null;
}

export interface GroupDetails extends GroupRow {
  readonly assignor: string;
  readonly coordinator: number | null;
  readonly members: readonly {
    readonly memberId: string;
    readonly clientId: string;
    readonly host: string;
    readonly partitions: number;
  }[];
  readonly partitions: readonly GroupPartition[];
  readonly lagHistory: History;
  /** Of the partitions with the largest lag, by `topic-partition`. */
  readonly partitionHistories: Readonly<Record<string, History>>;
}

export interface ResetRequest {
  readonly topic: string | readonly string[];
  readonly to: 'earliest' | 'latest' | 'offset' | 'time' | 'shift';
  /** The offset, the time or the number of records; ignored for the first two. */
  readonly value?: number;
}

/** A partition whose replicas are moving to other brokers. */
export interface MoveRow {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  /** On the disks of the new brokers, and what they will have in the end; null if unknown. */
  readonly copiedBytes: number | null;
  readonly totalBytes: number | null;
}

/** The plan of a balance or a drain. */
export interface Balance {
  readonly brokers: readonly BalanceRow[];
  /** The first of `moveCount` moves that have not started. */
  readonly moves: readonly PlannedMove[];
  readonly moveCount: number;
  /** What all of those copy. */
  readonly bytes: number;
  readonly runningCount: number;
  /** Why the plan does not reach its goal. */
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

export interface BalanceRow {
  readonly nodeId: number;
  readonly now: BrokerShare;
  readonly after: BrokerShare;
}

export interface BrokerShare {
  readonly replicas: number;
  readonly leaders: number;
  readonly bytes: number;
}

export interface PlannedMove {
  readonly topic: string;
  readonly partition: number;
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** Of the copies, on brokers that have several log directories. */
  readonly directories: readonly { readonly brokerId: number; readonly path: string }[];
  readonly bytes: number;
}

export interface NewReplicas {
  readonly topic: string;
  readonly partition: number;
  /** The preferred leader first. Null cancels a move. */
  readonly replicas: readonly number[] | null;
}

export interface TransactionRow {
  readonly transactionalId: string;
  readonly state: string;
  readonly coordinator: number;
  readonly producerId: number;
  /** The rest is null unless the transaction is open. */
  readonly startTimeMs: number | null;
  readonly timeoutMs: number | null;
  readonly partitions: readonly string[] | null;
}

export interface AclRow {
  readonly principal: string;
  readonly permission: 'allow' | 'deny';
  readonly operation: string;
  readonly resourceType: 'topic' | 'group' | 'cluster' | 'transactional-id' | 'delegation-token' | 'user';
  readonly resourceName: string;
  readonly patternType: 'literal' | 'prefixed';
  readonly host: string;
}

export interface QuotaRow {
  /** By `user`, `client-id` and `ip`. Null stands for the default. */
  readonly entity: Readonly<Partial<Record<'user' | 'client-id' | 'ip', string | null>>>;
  readonly quotas: Readonly<Record<string, number>>;
}

export interface QuotaRequest {
  readonly entity: QuotaRow['entity'];
  /** Null removes a quota. */
  readonly quotas: Readonly<Record<string, number | null>>;
}

export interface UserRow {
  readonly user: string;
  readonly credentials: readonly { readonly mechanism: string; readonly iterations: number }[];
}

/** Stands for a secret in the settings of a connector. A setting that is saved as it was shown keeps its secret. */
export const HIDDEN = '••••••';

export interface ConnectorRow {
  readonly name: string;
  /** `source` or `sink`. */
  readonly type: string;
  readonly className: string;
  /** Such as `RUNNING`, `PAUSED` or `FAILED`. */
  readonly state: string;
  readonly worker: string;
  /** Why it failed. */
  readonly trace: string | null;
  readonly tasks: readonly { readonly id: number; readonly state: string; readonly worker: string; readonly trace: string | null }[];
}

export interface ConnectorDetails extends ConnectorRow {
  readonly config: Readonly<Record<string, string>>;
  /** The data that it has left missing or stale. */
  readonly notes: readonly { readonly id: string; readonly subject: string; readonly reason: string }[];
  /** What stays in another system when it is deleted, and how to remove that. */
  readonly cleanup: string | null;
  /** Those that it has used since its creation. */
  readonly topics: readonly string[];
}

export interface ConnectorPlugin {
  readonly className: string;
  readonly type: string;
  readonly version: string;
}

/** What a Connect worker says about one setting of a connector. */
export interface ConnectorSetting {
  readonly name: string;
  readonly title: string;
  readonly type: string;
  readonly group: string;
  readonly isRequired: boolean;
  readonly isImportant: boolean;
  readonly defaultValue: string | null;
  readonly documentation: string;
  readonly choices: readonly string[];
  readonly errors: readonly string[];
}

/** What a reset changes in one partition. */
export type ResetPreview = ResetEffect;

/** Sets exactly the offsets of a preview, unless the group has moved since. */
export interface ConfirmedReset {
  readonly plan: readonly Pick<ResetPreview, 'topic' | 'partition' | 'from' | 'to'>[];
}

/** A key, a value or the value of a header. */
export interface Content {
  readonly format: 'null' | 'text' | 'json' | 'avro' | 'protobuf' | 'binary' | 'int32' | 'int64' | 'double' | 'uuid' | 'window' | 'msgpack';
  readonly bytes: number;
  /** Text, JSON text, or hexadecimal digits. */
  readonly text: string;
  /** The text is only the beginning. */
  readonly isCut: boolean;
  readonly schemaId: number | string | null;
  /** Why the schema or the chosen decoder could not be used. */
  readonly problem: string | null;
  /** The bytes are this text in UTF-8. */
  readonly isVerbatim: boolean;
  /** The role of the user may not see all of it. `bytes` is the size of the text then. */
  readonly isMasked: boolean;
}

/** How a key or a value is read: the parameters `keyAs` and `valueAs`. `auto` finds schemas, JSON, text and binary data. */
export const decoders = [
  'auto',
  'text',
  'json',
  'int32',
  'int64',
  'double',
  'uuid',
  'time-window',
  'session-window',
  'hex',
  'msgpack',
] as const;
export type Decoder = (typeof decoders)[number];

/** Records that do not fit an expression: they lack one of its fields, or have it with another type. `first` explains one of them. */
export type Misfits = Readonly<Record<'missing' | 'mistyped', { count: number; first: string | null }>>;

export interface RecordRow {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Content;
  readonly value: Content;
  readonly headers: readonly (readonly [string, Content])[];
}

export interface ListEnd {
  readonly isAtLimit: boolean;
  /** False if timestamps are out of order, so that records which were not read can belong in the list. */
  readonly isExact: boolean;
}

/** The events of `GET /api/topics/:topic/records`. */
export interface RecordEvents {
  readonly records: readonly RecordRow[];
  /** Rows that leave a full list, because records were found that come before them. */
  readonly withdrawn: readonly Pick<RecordRow, 'partition' | 'offset'>[];
  readonly progress: {
    readonly scanned: number;
    readonly matched: number;
    readonly skipped: number;
    /** The offsets that were not read, because they are in or after an open transaction. */
    readonly waiting: number;
    readonly undecoded: { readonly count: number; readonly first: string | null };
    readonly misfits?: Misfits;
  };
  /** No more records follow. */
  readonly end: ListEnd;
  /** A live list has its stored records. Only new ones follow. */
  readonly listed: ListEnd;
  readonly failure: ApiError;
}

export interface DeadLetterRow extends Pick<RecordRow, 'partition' | 'offset' | 'timestamp' | 'key' | 'value'> {
  readonly origin: { readonly topic: string; readonly partition: number; readonly offset: number } | null;
  readonly groupId: string | null;
  /** `HIDDEN` if the record has masks. */
  readonly error: string | null;
}

/** The dead letters that wait for a replay. */
export interface DeadLetterList {
  /** Null for a queue that has had no dead letter, and for a topic that has other records. */
  readonly source: { readonly topic: string; readonly topicId: string; readonly partitions: number } | null;
  readonly count: number;
  /** By partition, the offset after the last one that was counted. */
  readonly ends: Readonly<Record<number, number>>;
  /** Some of their groups, and of the topics of their originals. */
  readonly groups: readonly string[];
  readonly origins: readonly string[];
  /** The newest first. */
  readonly rows: readonly DeadLetterRow[];
}

/** Replays the dead letters that a list has counted, and no later ones. The options are those of `replayDeadLetters`. */
export interface ReplayRequest extends Pick<DeadLetterList, 'ends'> {
  readonly topicId: string;
  readonly groupId?: string;
  readonly to?: string;
  readonly allowOtherGroups?: boolean;
  readonly skip?: readonly { readonly partition: number; readonly offset: number }[];
}

/** How a text becomes bytes. `escaped` is text with `\n`, `\r`, `\\` and the other escapes of JSON. `schema` is JSON for a schema. */
export type Encoding = 'text' | 'escaped' | 'hex' | 'int32' | 'int64' | 'double' | 'uuid' | 'msgpack' | 'schema';

export interface TypedPart {
  readonly encoding: Encoding;
  readonly text: string;
  /** An ID or a GUID. Default: the latest version of the subject `<topic>-key` or `<topic>-value`. */
  readonly schemaId?: number | string;
  /** The type of a Protobuf message. Default: the first of its file. */
  readonly messageName?: string;
}

export type NewPart = string | null | { readonly base64: string } | TypedPart;

export interface NewRecord {
  readonly key?: NewPart;
  readonly value: NewPart;
  /** Milliseconds since 1970. Default: now. */
  readonly timestamp?: number;
  readonly partition?: number;
  readonly headers?: readonly (readonly [string, NewPart])[];
}

/** A part of a stored record: its bytes, and a text from which the same value is written again. */
export interface DraftPart extends TypedPart {
  readonly base64: string;
}

export interface Draft {
  readonly key: DraftPart | null;
  readonly value: DraftPart | null;
  readonly headers: readonly (readonly [string, DraftPart | null])[];
}

/** The code of the refusal to write a record without a schema of its topic. The parameter `plain=true` allows it. */
export const OTHER_SCHEMA = 'OTHER_SCHEMA';

export const MAX_IMPORT_BYTES: number = 32 * 1024 * 1024;
export const IMPORT_TOO_LARGE =
  'The file is larger than 32 MiB. Split it between lines, such as with "split -C 30m FILE", and import each part.';

/** What has become of the export with the parameter `id`. */
export interface ExportState {
  hasBegun: boolean;
  hasEnded: boolean;
  failure: string | null;
}

export interface TopicSchema {
  readonly subject: string;
  readonly version: number;
  readonly schemaType: string;
  /** For Protobuf, one for each message. */
  readonly samples: readonly TypedPart[];
}

export type TopicSchemas = Readonly<Record<'key' | 'value', TopicSchema | null>>;

export interface SubjectDetails {
  readonly subject: string;
  readonly compatibility: string;
  readonly versions: readonly {
    readonly version: number;
    readonly id: number;
    readonly schemaType: string;
    readonly schema: string;
    readonly references: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
  }[];
}

export interface Compatibility {
  readonly isCompatible: boolean;
  /** The registry cannot parse the schema. */
  readonly isInvalid?: boolean;
  /** The version that the schema conflicts with, if the registry names it. */
  readonly version: number | null;
  readonly messages: readonly string[];
}

/** An application of Kafka Streams. */
export interface StreamsRow {
  readonly applicationId: string;
  /** The state of its group; empty if the cluster has no such group. */
  readonly state: string;
  readonly lag: number | null;
  /** The instances that the console has the address of, and that respond. */
  readonly instances: readonly { readonly address: string; readonly state: string }[];
}

export interface StreamsList {
  readonly applications: readonly StreamsRow[];
  /** A sentence for each instance that does not respond. */
  readonly problems: readonly string[];
}

/** A box in the picture of a topology. */
export interface TopologyBox {
  readonly id: string;
  /** `topics` stands for several of them: a pattern, or a function that chooses one for each record. */
  readonly kind: 'topic' | 'topics' | 'source' | 'processor' | 'sink' | 'subtopology';
  readonly name: string;
  /** The IDs of the boxes from which it gets records. */
  readonly inputs: readonly string[];
  readonly stores: readonly string[];
  /** The records that it gets per second; null if unknown. */
  readonly rate: number | null;
  /** For topics that the application reads. */
  readonly lag: number | null;
}

export interface StreamsDetails extends StreamsRow, Pick<StreamsList, 'problems'> {
  /** The members of its group, which may be more than `instances`. */
  readonly members: number;
  readonly boxes: readonly TopologyBox[];
}
