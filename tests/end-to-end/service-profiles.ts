/** How managed services depart from Apache Kafka, by public reports. No profile was compared with the real service. */

export const apiKeys = {
  Produce: 0,
  Fetch: 1,
  ListOffsets: 2,
  Metadata: 3,
  OffsetCommit: 8,
  OffsetFetch: 9,
  FindCoordinator: 10,
  JoinGroup: 11,
  Heartbeat: 12,
  LeaveGroup: 13,
  SyncGroup: 14,
  DescribeGroups: 15,
  ListGroups: 16,
  SaslHandshake: 17,
  ApiVersions: 18,
  CreateTopics: 19,
  DeleteTopics: 20,
  InitProducerId: 22,
  OffsetForLeaderEpoch: 23,
  DescribeConfigs: 32,
  SaslAuthenticate: 36,
  CreatePartitions: 37,
  DeleteGroups: 42,
  IncrementalAlterConfigs: 44,
} as const;

export interface ServiceProfile {
  /** By API key; -1 for an API that the service lacks. A request in a higher version resets the connection. */
  readonly maxVersions?: Readonly<Record<number, number>>;
  /** The service has only the APIs in `maxVersions`. */
  readonly hasNoOtherApis?: boolean;
  /** Sends a response to a Produce with acks=0. */
  readonly respondsWithoutAcks?: boolean;
  /** The reasons with which the first logins are refused, although their credentials are right. Null accepts that login. */
  readonly loginRefusals?: readonly (string | null)[];
  readonly produceDelayMs?: number;
}

export const profiles: Readonly<Record<string, ServiceProfile>> = {
  'azure-event-hubs': {
    maxVersions: {
      // https://github.com/twmb/franz-go/issues/1025 and https://github.com/dpkp/kafka-python/issues/2602 (2025)
      [apiKeys.ApiVersions]: 3,
      // https://github.com/IBM/sarama/issues/2470 (2023)
      [apiKeys.Produce]: 7,
      [apiKeys.Fetch]: 6,
      [apiKeys.ListOffsets]: 7,
      [apiKeys.Metadata]: 5,
      [apiKeys.OffsetCommit]: 8,
      [apiKeys.OffsetFetch]: 8,
      [apiKeys.FindCoordinator]: 1,
      [apiKeys.JoinGroup]: 7,
      [apiKeys.Heartbeat]: 4,
      [apiKeys.LeaveGroup]: 4,
      [apiKeys.SyncGroup]: 5,
      // https://github.com/aio-libs/aiokafka/issues/945
      [apiKeys.DescribeGroups]: 5,
      [apiKeys.ListGroups]: 4,
      [apiKeys.SaslHandshake]: 1,
      [apiKeys.CreateTopics]: 6,
      [apiKeys.DeleteTopics]: 2,
      [apiKeys.InitProducerId]: 1,
      [apiKeys.OffsetForLeaderEpoch]: 0,
      // https://github.com/Azure/azure-event-hubs-for-kafka/issues/209 (2022)
      [apiKeys.DescribeConfigs]: 2,
      [apiKeys.SaslAuthenticate]: 1,
      [apiKeys.CreatePartitions]: 1,
      [apiKeys.DeleteGroups]: 0,
    },
    // The last report lists the others up to key 44 as unsupported, also both APIs that change configs. For newer ones it is an assumption.
    hasNoOtherApis: true,
    // https://github.com/twmb/franz-go/blob/master/pkg/kgo/broker.go, where it discards such responses
    respondsWithoutAcks: true,
  },
  'amazon-msk': {
    loginRefusals: [
      // https://github.com/aws/aws-msk-iam-auth/issues/45, and at a client's start in https://github.com/twmb/franz-go/issues/109 (2021)
      '[made-up-id]: Too many connects',
      null,
      // https://github.com/twmb/franz-go/issues/731 (2024)
      '[made-up-id]: Session too short',
    ],
  },
  // No report of a departure is known.
  'confluent-cloud': {},
  // https://docs.warpstream.com/warpstream/byoc/configure-kafka-client/tuning-for-performance
  warpstream: { produceDelayMs: 400 },
  // https://github.com/datastax/starlight-for-kafka/issues/96 (2024)
  'starlight-for-kafka': { maxVersions: { [apiKeys.IncrementalAlterConfigs]: -1 } },
};

/** -1 if the service lacks the API. */
export function maxVersionOf({ maxVersions, hasNoOtherApis = false }: ServiceProfile, apiKey: number): number {
  return maxVersions?.[apiKey] ?? (hasNoOtherApis ? -1 : Infinity);
}
