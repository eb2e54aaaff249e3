/** Who waits out a throttle time. In old versions of an API, the broker has delayed its response by that time already (KIP-219). */

/** The first version in which the client waits, as in Java's client. Newer APIs have no version in which the broker waits. */
const firstVersions: Readonly<Partial<Record<string, number>>> = {
  Produce: 6,
  Fetch: 8,
  ListOffsets: 3,
  Metadata: 6,
  OffsetCommit: 4,
  OffsetFetch: 4,
  FindCoordinator: 2,
  JoinGroup: 3,
  Heartbeat: 2,
  LeaveGroup: 2,
  SyncGroup: 2,
  DescribeGroups: 2,
  ListGroups: 2,
  ApiVersions: 2,
  CreateTopics: 3,
  DeleteTopics: 2,
  DeleteRecords: 1,
  InitProducerId: 1,
  AddPartitionsToTxn: 1,
  AddOffsetsToTxn: 1,
  EndTxn: 1,
  TxnOffsetCommit: 1,
  DescribeConfigs: 2,
  AlterConfigs: 1,
  CreatePartitions: 1,
  DeleteGroups: 1,
};

export function clientWaits(apiName: string, version: number): boolean {
  return version >= (firstVersions[apiName] ?? 0);
}
