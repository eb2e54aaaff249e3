/**
 * Checks the arguments of every call before anything is sent. TypeScript finds most of these mistakes; this is for JavaScript, for
 * values from outside, and for calls written for another client. Whether a value makes sense is for the broker to judge.
 */
import { valueText } from '@millrace/config/options';
import { offsetTimestamps } from '@millrace/network-client';
import { checkSignal } from '@millrace/network-client';
import { aclOperations, aclResourceTypes } from './acls.js';

/** @throws TypeError that begins with `where`, says what was expected and shows the value */
export type Check = (where: string, value: unknown) => void;

function expect(isAsExpected: boolean, where: string, expected: string, value: unknown): void {
  if (!isAsExpected) throw new TypeError(`${where}: expected ${expected}, but got ${valueText(value)}`);
}

export const text: Check = (where, value) => expect(typeof value === 'string', where, 'a string', value);
export const integer: Check = (where, value) => expect(Number.isSafeInteger(value), where, 'a whole number', value);
const boolean: Check = (where, value) => expect(typeof value === 'boolean', where, 'true or false', value);

const name =
  (what: string): Check =>
  (where, value) =>
    expect(typeof value === 'string' && value !== '', where, `the ${what}`, value);

const topicName = name('name of a topic');
export const groupId: Check = (where, value) => expect(typeof value === 'string', where, 'the id of a group', value);

const oneOf =
  (...values: readonly string[]): Check =>
  (where, value) =>
    expect(values.includes(value as string), where, `one of ${values.join(', ')}`, value);

export const optional =
  (check: Check): Check =>
  (where, value) => {
    if (value !== undefined) check(where, value);
  };

const orNull =
  (check: Check, meaning: string): Check =>
  (where, value) => {
    if (value === undefined) throw new TypeError(`${where}: expected a list, or null for ${meaning}, but got undefined`);
    if (value !== null) check(where, value);
  };

const listOf =
  (check: Check, example: string): Check =>
  (where, value) => {
    if (!Array.isArray(value)) throw new TypeError(`${where}: expected a list such as [${example}], but got ${valueText(value)}`);
    for (const [index, item] of value.entries()) check(`${where}[${index}]`, item);
  };

type Members = Readonly<Record<string, Check>>;

/** An object that may have other members, which are ignored: the result of another call can be passed as it is. */
const objectWith =
  (members: Members, example: string): Check =>
  (where, value) => {
    // The entries of a Map are not properties, so they would be ignored.
    const hasEntries = Object.prototype.toString.call(value) === '[object Map]' && (value as Map<unknown, unknown>).size > 0;
    expect(
      typeof value === 'object' && value !== null && !Array.isArray(value) && !hasEntries,
      where,
      `an object such as ${example}`,
      value,
    );
    for (const [member, check] of Object.entries(members)) check(`${where}.${member}`, (value as Record<string, unknown>)[member]);
  };

/** An object without other members. A misspelt one would be ignored: `{ validateonly: true }` would change the cluster. */
const exactObject =
  (members: Members, example: string, otherNames: Readonly<Record<string, string>> = {}): Check =>
  (where, value) => {
    if (typeof value === 'object' && value !== null) {
      // A signal has no members of its own, and would be ignored.
      expect(!('throwIfAborted' in value), where, `an object such as ${example}`, value);
      for (const member of Object.keys(value)) {
        if (Object.hasOwn(members, member)) continue;
        const known = Object.hasOwn(otherNames, member)
          ? `use '${otherNames[member]}'`
          : `the known members are ${Object.keys(members).join(', ')}`;
        throw new TypeError(`${where}: unknown member '${member}'; ${known}`);
      }
    }
    objectWith(members, example)(where, value);
  };

const topicPartition = { topic: topicName, partition: integer };
const configResource = { type: oneOf('topic', 'broker', 'broker-logger', 'client-metrics', 'group'), name: text };
const quotaEntityTypes = ['user', 'client-id', 'ip'] as const;
const replicas = optional(listOf(listOf(integer, '1, 2'), '[1, 2]'));

export const partitions: Check = listOf(
  objectWith(topicPartition, "{ topic: 'orders', partition: 0 }"),
  "{ topic: 'orders', partition: 0 }",
);
export const topicList: Check = listOf(topicName, "'orders'");
export const topicNames: Check = orNull(topicList, 'all topics');
export const groupIds: Check = listOf(groupId, "'billing'");
export const nodeIds: Check = listOf(integer, '1, 2');
export const userNames: Check = orNull(listOf(name('name of a user'), "'alice'"), 'all users');
export const resourceTypes: Check = listOf(configResource.type, "'topic'");

const signal: Check = (where, value) => void checkSignal(where.replace(/\.signal$/, ''), value);
/** The options of a call that has no others. */
export const signalOption: Check = optional(exactObject({ signal }, '{ signal }'));

/** Options that are true or false, or lists of strings. */
export const switches = (...names: readonly string[]): Check =>
  optional(exactObject({ ...Object.fromEntries(names.map((option) => [option, optional(boolean)])), signal }, `{ ${names[0]}: true }`));
const groupFilters = { states: optional(listOf(text, "'Stable'")), types: optional(listOf(text, "'classic'")), signal };
export const consumerGroupFilter: Check = optional(exactObject(groupFilters, "{ states: ['Stable'] }"));
export const groupFilter: Check = optional(
  exactObject(
    { ...groupFilters, protocolTypes: optional(listOf(text, "'consumer'")), brokerIds: optional(nodeIds) },
    "{ types: ['share'] }",
  ),
);

export const transactionalId: Check = name('transactional ID of a producer');
export const transactionalIds: Check = listOf(transactionalId, "'payments-1'");
export const transactionFilter: Check = optional(
  exactObject(
    {
      states: optional(listOf(text, "'Ongoing'")),
      producerIds: optional(listOf(integer, '1000')),
      minDurationMs: optional(integer),
      transactionalIdPattern: optional(text),
      brokerIds: optional(nodeIds),
    },
    "{ states: ['Ongoing'] }",
  ),
);
export const hangingTransaction: Check = objectWith(
  { ...topicPartition, producerId: integer, producerEpoch: integer, coordinatorEpoch: integer },
  "{ topic: 'orders', partition: 0, producerId: 1000, producerEpoch: 0, coordinatorEpoch: 0 }",
);

const NEW_TOPIC_EXAMPLE = "{ topic: 'orders', partitions: 3 }";
export const newTopics: Check = listOf(
  exactObject(
    {
      topic: topicName,
      partitions: optional(integer),
      replicationFactor: optional(integer),
      assignments: replicas,
      configs: optional(objectWith({}, "{ 'retention.ms': '60000' }")),
    },
    NEW_TOPIC_EXAMPLE,
    { name: 'topic', numPartitions: 'partitions', replicaAssignment: 'assignments', configEntries: 'configs', config: 'configs' },
  ),
  NEW_TOPIC_EXAMPLE,
);

export const topicsToDelete: Check = listOf((where, topic) => {
  if (typeof topic === 'object' && topic !== null) objectWith({ topicId: text }, "{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' }")(where, topic);
  else topicName(where, topic);
}, "'orders'");

const NEW_PARTITIONS_EXAMPLE = "{ topic: 'orders', totalCount: 6 }";
export const newPartitions: Check = listOf(
  exactObject({ topic: topicName, totalCount: integer, assignments: replicas }, NEW_PARTITIONS_EXAMPLE, {
    count: 'totalCount',
    partitions: 'totalCount',
  }),
  NEW_PARTITIONS_EXAMPLE,
);

const RECORDS_EXAMPLE = "{ topic: 'orders', partition: 0, beforeOffset: 100 }";
export const recordsToDelete: Check = listOf(objectWith({ ...topicPartition, beforeOffset: integer }, RECORDS_EXAMPLE), RECORDS_EXAMPLE);

const RESOURCE_EXAMPLE = "{ type: 'topic', name: 'orders' }";
export const configQuestions: Check = listOf(
  exactObject({ ...configResource, names: optional(listOf(text, "'retention.ms'")) }, RESOURCE_EXAMPLE, { configNames: 'names' }),
  RESOURCE_EXAMPLE,
);

const CHANGES_EXAMPLE = "{ type: 'topic', name: 'orders', changes: [{ name: 'retention.ms', value: '60000' }] }";
const configValue: Check = (where, value) => expect(value === null || typeof value === 'string', where, 'a string or null', value);
export const configChanges: Check = listOf(
  exactObject(
    {
      ...configResource,
      changes: listOf(
        exactObject(
          { name: text, operation: optional(oneOf('set', 'delete', 'append', 'subtract')), value: optional(configValue) },
          "{ name: 'retention.ms', value: '60000' }",
        ),
        "{ name: 'retention.ms', value: '60000' }",
      ),
    },
    CHANGES_EXAMPLE,
    { configEntries: 'changes', configs: 'changes' },
  ),
  CHANGES_EXAMPLE,
);

const entityName: Check = (where, value) =>
  expect(value === null || typeof value === 'string', where, 'a name, or null for the default', value);
export const quotaFilters: Check = listOf(
  exactObject({ type: oneOf(...quotaEntityTypes), name: optional(entityName) }, "{ type: 'user', name: 'alice' }"),
  "{ type: 'user', name: 'alice' }",
);

const QUOTAS_EXAMPLE = "{ entity: { user: 'alice' }, quotas: { producer_byte_rate: 1_000_000 } }";
const quotaValue: Check = (where, value) =>
  expect(value === null || typeof value === 'number', where, 'a number, or null to remove the quota', value);
export const quotaChanges: Check = listOf(
  exactObject(
    {
      entity: exactObject(Object.fromEntries(quotaEntityTypes.map((type) => [type, optional(entityName)])), "{ user: 'alice' }"),
      quotas: (where, value) => {
        objectWith({}, '{ producer_byte_rate: 1_000_000 }')(where, value);
        for (const [quota, limit] of Object.entries(value as object)) quotaValue(`${where}.${quota}`, limit);
      },
    },
    QUOTAS_EXAMPLE,
  ),
  QUOTAS_EXAMPLE,
);

const CREDENTIALS_EXAMPLE = "{ user: 'alice', mechanism: 'SCRAM-SHA-256', password: '…' }";
const password: Check = (where, value) => {
  const isEmpty = (typeof value === 'string' || value instanceof Uint8Array) && value.length === 0;
  // The value is not shown: it may be most of a password.
  if (isEmpty || !(typeof value === 'string' || value instanceof Uint8Array))
    throw new TypeError(`${where}: expected a string or bytes that are not empty; leave it out to remove the credential`);
};
export const scramChanges: Check = listOf(
  exactObject(
    {
      user: name('name of a user'),
      mechanism: oneOf('SCRAM-SHA-256', 'SCRAM-SHA-512'),
      password: optional(password),
      iterations: optional((where, value) =>
        expect(Number.isSafeInteger(value) && (value as number) > 0, where, 'a whole number of at least 1', value),
      ),
    },
    CREDENTIALS_EXAMPLE,
  ),
  CREDENTIALS_EXAMPLE,
);

const principal: Check = (where, value) =>
  expect(typeof value === 'string' && /^[^:]+:./.test(value), where, "a principal, such as 'User:alice'", value);
export const principals: Check = orNull(listOf(principal, "'User:alice'"), 'all tokens');
export const delegationToken: Check = exactObject(
  { owner: optional(principal), renewers: optional(listOf(principal, "'User:alice'")), maxLifetimeMs: optional(integer) },
  "{ renewers: ['User:alice'] }",
);

const aclMembers = {
  resourceType: oneOf(...aclResourceTypes),
  resourceName: name('name of a resource'),
  principal: name("principal, such as 'User:alice'"),
  host: name("address of a client, or '*'"),
  operation: oneOf(...aclOperations),
  permission: oneOf('allow', 'deny'),
};
const ACL_EXAMPLE =
  "{ resourceType: 'topic', resourceName: 'orders', patternType: 'literal', principal: 'User:alice', host: '*', operation: 'read', permission: 'allow' }";
export const acls: Check = listOf(objectWith({ ...aclMembers, patternType: oneOf('literal', 'prefixed') }, ACL_EXAMPLE), ACL_EXAMPLE);
const ACL_FILTER_EXAMPLE = "{ resourceType: 'topic', resourceName: 'orders' }";
/** A misspelt member would match, and delete, too much. */
export const aclFilter: Check = exactObject(
  {
    ...Object.fromEntries(Object.entries(aclMembers).map(([member, check]) => [member, optional(check)])),
    patternType: optional(oneOf('literal', 'prefixed', 'any', 'match')),
  },
  ACL_FILTER_EXAMPLE,
);
export const aclFilters: Check = listOf(aclFilter, ACL_FILTER_EXAMPLE);

const OFFSET_EXAMPLE = "{ topic: 'orders', partition: 0, offset: 100 }";
export const offsetsToCommit: Check = listOf(objectWith({ ...topicPartition, offset: integer }, OFFSET_EXAMPLE), OFFSET_EXAMPLE);

export const membersToRemove: Check = (where, members) => {
  if (members === 'all') return;
  expect(Array.isArray(members), where, "'all' or a list such as [{ groupInstanceId: 'worker-1' }]", members);
  for (const [index, member] of (members as unknown[]).entries()) {
    const { groupInstanceId, memberId } = (member ?? {}) as { groupInstanceId?: unknown; memberId?: unknown };
    expect(
      typeof (groupInstanceId ?? memberId) === 'string',
      `${where}[${index}]`,
      "{ groupInstanceId: 'worker-1' } or { memberId: '…' }",
      member,
    );
  }
};

export const electionType: Check = oneOf('preferred', 'unclean');
export const partitionsOrAll: Check = orNull(partitions, 'all partitions');

const REASSIGNMENT_EXAMPLE = "{ topic: 'orders', partition: 0, replicas: [1, 2, 3] }";
export const reassignments: Check = listOf(
  exactObject({ ...topicPartition, replicas: orNull(listOf(integer, '1, 2, 3'), 'a cancelled reassignment') }, REASSIGNMENT_EXAMPLE),
  REASSIGNMENT_EXAMPLE,
);

const MOVE_EXAMPLE = "{ topic: 'orders', partition: 0, nodeId: 1, path: '/data/kafka' }";
export const replicaMoves: Check = listOf(
  exactObject({ ...topicPartition, nodeId: integer, path: name('path of a log directory') }, MOVE_EXAMPLE, {
    brokerId: 'nodeId',
    logDir: 'path',
  }),
  MOVE_EXAMPLE,
);

/** 16 bytes in base64, as `storage format` writes them into meta.properties. */
export const directoryId: Check = (where, value) =>
  expect(
    typeof value === 'string' && /^[\w-]{22}$/.test(value),
    where,
    "the directory.id in the controller's meta.properties, 22 letters, digits, - or _",
    value,
  );
const ENDPOINT_EXAMPLE = "{ name: 'CONTROLLER', host: 'c4', port: 9093 }";
export const endpoints: Check = listOf(
  exactObject({ name: name('name of a listener'), host: name('host of a listener'), port: integer }, ENDPOINT_EXAMPLE),
  ENDPOINT_EXAMPLE,
);
export const clusterIdOption: Check = optional(
  exactObject({ clusterId: optional(text), signal }, "{ clusterId: 'MkU3OEVBNTcwNTJENDM2Qk' }"),
);

const PLACE_EXAMPLE = "{ topic: 'orders', partition: 0, at: 'latest' }";
const placeNames = Object.keys(offsetTimestamps);
const place: Check = (where, at) => {
  if (typeof at === 'object' && at !== null) objectWith({ timestamp: integer }, '{ timestamp: 1767225600000 }')(where, at);
  else expect(placeNames.includes(at as string), where, `${placeNames.join(', ')} or { timestamp }`, at);
};
export const places: Check = listOf(objectWith({ ...topicPartition, at: place }, PLACE_EXAMPLE), PLACE_EXAMPLE);

const FEATURE_EXAMPLE = "{ feature: 'metadata.version', level: 30 }";
export const featureUpdates: Check = listOf(
  exactObject({ feature: text, level: integer, type: optional(oneOf('upgrade', 'safe-downgrade', 'unsafe-downgrade')) }, FEATURE_EXAMPLE),
  FEATURE_EXAMPLE,
);
