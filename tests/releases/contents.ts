/** Reads everything that a cluster and its services have stored. An earlier release and the present one run this same code, and must get the same. */
import { createHash } from 'node:crypto';
import type { Packages } from './installation.js';

const text = (bytes: Uint8Array | null | undefined): string | null => {
  if (bytes === null || bytes === undefined) return null;
  return bytes.length > 1_000 ? `sha256 ${createHash('sha256').update(bytes).digest('hex')}` : Buffer.from(bytes).toString('latin1');
};

const sorted = <T>(items: readonly T[]): T[] => items.toSorted((left, right) => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1));

export async function clusterContents(packages: Packages, bootstrapServers: string, hasAccess: boolean) {
  const admin = new packages.admin.Admin({ bootstrapServers });
  try {
    const topics: Record<string, Awaited<ReturnType<typeof topicContents>>> = {};
    for (const { topic } of await admin.listTopics())
      if (!topic.startsWith('__')) topics[topic] = await topicContents(packages, bootstrapServers, topic);
    const groups: Record<string, object[]> = {};
    for (const { groupId } of await admin.listConsumerGroups()) {
      const offsets = await admin.listConsumerGroupOffsets(groupId);
      // A group without offsets expires with its last member.
      if (offsets.length > 0)
        groups[groupId] = sorted(offsets.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata })));
    }
    return {
      clusterId: (await admin.describeCluster()).clusterId,
      topics,
      groups,
      ...(hasAccess && {
        quotas: (await admin.describeClientQuotas([])).map(({ entity, quotas }) => [entity, [...quotas]]),
        users: (await admin.describeUserScramCredentials(null)).map(({ user, credentials }) => ({ user, credentials })),
        acls: sorted(await admin.describeAcls()),
      }),
    };
  } finally {
    await admin.close();
  }
}

export async function topicContents({ admin: { Admin }, consumer: { Consumer } }: Packages, bootstrapServers: string, topic: string) {
  const admin = new Admin({ bootstrapServers });
  const consumer = new Consumer({ bootstrapServers, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  try {
    const { topicId, partitions } = (await admin.describeTopics([topic]))[0]!;
    const { configs } = (await admin.describeConfigs([{ type: 'topic', name: topic }]))[0]!;
    const read = [];
    for (const { partition, replicas } of partitions.toSorted((left, right) => left.partition - right.partition)) {
      const one = { topic, partition };
      const [start, end] = await Promise.all(
        (['earliest', 'latest'] as const).map(async (at) => (await admin.listOffsets([{ ...one, at }]))[0]!.offset),
      );
      const records = [];
      consumer.assign([one]);
      while ((await consumer.position(one)) < end!)
        for (const { offset, timestamp, key, value, headers } of await consumer.poll({ timeoutMs: 200 }))
          records.push([offset, timestamp, text(key), text(value), headers.map((header) => [header.key, text(header.value)])]);
      read.push({ replicas, start, end, records });
    }
    const own = configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG');
    return { topicId, configs: Object.fromEntries(own.map(({ name, value }) => [name, value])), partitions: read };
  } finally {
    await Promise.all([admin.close(), consumer.close()]);
  }
}

const get = async (url: string): Promise<unknown> => (await fetch(url)).json();

export async function registryContents(url: string) {
  const subjects = (await get(`${url}/subjects?deleted=true`)) as string[];
  const paths = ['/subjects', '/config', '/mode', '/config/orders-value'];
  for (const subject of subjects) {
    const versions = (await get(`${url}/subjects/${subject}/versions?deleted=true`)) as number[];
    paths.push(`/subjects/${subject}/versions`, ...versions.map((version) => `/subjects/${subject}/versions/${version}?deleted=true`));
  }
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, await get(`${url}${path}`)])));
}

export async function connectContents(url: string) {
  const paths = ['', '/ticks/config', '/ticks/offsets', '/ticks/topics'];
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, await get(`${url}/connectors${path}`)])));
}
