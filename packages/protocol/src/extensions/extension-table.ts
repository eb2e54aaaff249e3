/**
 * Everything that Millrace adds to Kafka's protocol. The tags are far above Kafka's, and other brokers and clients skip them (KIP-482).
 * A released number never changes its meaning. `npm run generate` writes docs/reference/protocol-extensions.md from these tables.
 */

export interface TagExtension {
  readonly tag: number;
  /** The messages, or the parts of them, that can have the field. */
  readonly place: string;
  readonly bytes: string;
  readonly meaning: string;
}

export interface FeatureExtension {
  readonly name: string;
  readonly meaning: string;
}

export type TagName =
  | 'handover'
  | 'logEnds'
  | 'replicaHealth'
  | 'refusingControllers'
  | 'brokerUsers'
  | 'announcement'
  | 'shareRules'
  | 'shareWorker'
  | 'uncountedReleases'
  | 'uncountedClose'
  | 'handlerFailures'
  | 'refusedRecords'
  | 'windowFull'
  | 'skipsFinished'
  | 'runState'
  | 'reconnects'
  | 'nextHeartbeat';

export const tagExtensions: Readonly<Record<TagName, TagExtension>> = {
  handover: {
    tag: 19_794,
    place: 'BrokerHeartbeat request and response',
    bytes: 'JSON. Response: `{ ticket, leaderships: [{ topicId, partition, leaderEpoch }], isFinal }`. Request: a ticket, or 0',
    meaning: 'The controller announces a planned election, and the leader reports the ticket for which it is ready.',
  },
  logEnds: {
    tag: 19_795,
    place: 'BrokerHeartbeat request',
    bytes:
      'Lines: `<topic ID> <partition> <leader epoch>`, then `none`, or `<last epoch> <end offset>` and `fit` or `unfit`. `<topic ID> <partition> lost`, with `synced` or `unsynced`, follows for a log that has lost records',
    meaning: "Where the broker's logs of partitions without a leader end.",
  },
  replicaHealth: {
    tag: 19_796,
    place: 'Fetch request of a follower',
    bytes: 'Lines: `<topic ID>/<partition>`, then `cannotRead` or `cannotAppend`',
    meaning: 'The replicas that are not healthy.',
  },
  refusingControllers: {
    tag: 19_797,
    place: 'BrokerHeartbeat request and response',
    bytes: 'Lines: a ticket, and in a request up to 16 node IDs',
    meaning: 'The controller asks for a check of authentication, and the broker reports the controllers that refuse it.',
  },
  brokerUsers: {
    tag: 19_798,
    place: 'BrokerHeartbeat request',
    bytes: 'JSON of at most 16 KiB: `[{ user, mechanism, acls, … }]`',
    meaning: 'The users as whom the broker authenticates.',
  },
  announcement: {
    tag: 19_799,
    place: 'BrokerHeartbeat request with the broker ID -1',
    bytes: 'Lines: broker ID, broker epoch, listener name',
    meaning: 'A broker identifies itself on the connection that it keeps to each controller for fast failover.',
  },
  shareRules: {
    tag: 19_810,
    place: 'ShareGroupHeartbeat request and response',
    bytes: 'Request: empty. Response: JSON, `{ deliveryLimit, lossReason, skipsByDefault, hasOtherBrokers }`',
    meaning:
      "The group's delivery limit, why a broker would lose a failed record, whether one would start at the end, and whether any has Kafka's defaults.",
  },
  shareWorker: {
    tag: 19_811,
    place: 'ShareFetch and ShareAcknowledge request, ShareFetch response',
    bytes: 'Request: empty. Response: int32 `share.partition.max.record.locks`',
    meaning:
      'The broker handles each acknowledged record separately, allows an accept after the lock has expired, and may leave the records that are not acquired out of a batch. Its response shows that it supports the tags up to 19816, and 19818.',
  },
  uncountedReleases: {
    tag: 19_812,
    place: 'Partition of a ShareFetch or ShareAcknowledge request',
    bytes: 'Repeated: int64 first offset, int64 last offset. Ascending, without overlaps',
    meaning: 'A release of these records in this request does not count as a delivery.',
  },
  uncountedClose: {
    tag: 19_813,
    place: 'ShareFetch or ShareAcknowledge request with the session epoch -1',
    bytes: 'Empty',
    meaning: 'The release of the records that the member still holds does not count as a delivery.',
  },
  handlerFailures: {
    tag: 19_814,
    place: 'Partition of a ShareFetch or ShareAcknowledge request',
    bytes: 'Repeated: int64 offset, int32 attempts, and compact strings for the exception (128 bytes), message (1,024) and stack (3,072)',
    meaning: 'Why the records failed that this request rejects or releases. The broker adds it to their dead letters.',
  },
  refusedRecords: {
    tag: 19_815,
    place: 'Partition of a ShareFetch or ShareAcknowledge response',
    bytes: 'Repeated: int64 first offset, int64 last offset',
    meaning: 'The error `INVALID_RECORD_STATE` applies only to these records. All other acknowledgements have taken effect.',
  },
  windowFull: {
    tag: 19_816,
    place: 'Partition of a ShareFetch response',
    bytes: 'Empty',
    meaning: 'Records wait in the partition, but the group has too many unfinished ones to get them.',
  },
  skipsFinished: {
    tag: 19_817,
    place: 'Partition of a ReadShareGroupStateSummary request',
    bytes: 'Empty',
    meaning: 'The response has the first unfinished offset as its start offset, and counts only the finished records after it.',
  },
  runState: {
    tag: 19_818,
    place: 'ShareFetch request',
    bytes:
      'int32 highest delivery count, int32 lone delivery count (0: none). Optionally one record: UUID topic ID, int32 partition, int64 offset',
    meaning:
      'The member gets no record above the highest count. Until its next ShareFetch, a lost session or an expired lock uses up a delivery with the lone count only for the named record.',
  },
  reconnects: {
    tag: 19_820,
    place: 'JoinGroup, SyncGroup and all heartbeat requests of group members',
    bytes: 'Empty',
    meaning: 'The member reconnects at once if its connection closes.',
  },
  nextHeartbeat: {
    tag: 19_821,
    place: 'Heartbeat response',
    bytes: 'int32',
    meaning: 'After how many milliseconds the member should send its next heartbeat.',
  },
};

/** Nodes register these at level 0, which means that a feature is off, so every controller accepts them. */
export const featureExtensions: Readonly<Record<'fastFailover' | 'uncleanRecovery' | 'shareDefaults' | 'machine', FeatureExtension>> = {
  fastFailover: { name: 'millrace.fast.failover', meaning: 'The controller has fast failover, so each broker keeps a connection to it.' },
  uncleanRecovery: { name: 'millrace.unclean.recovery', meaning: 'The node takes part in the recovery after a crash.' },
  shareDefaults: {
    name: 'millrace.share.defaults',
    meaning: 'On this broker, share groups start at the beginning and have a dead-letter topic by default.',
  },
  machine: { name: 'millrace.machine.', meaning: 'The broker is an additional process of the machine whose `node.id` ends the name.' },
};
