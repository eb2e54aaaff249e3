/** Settings of topics and brokers, with the places where they are set. */
import { dataLosses, defaultValue } from '@millrace/admin/internal/data-loss';
import type { Admin, ConfigEntry, ConfigResource } from '@millrace/client';
import { topicTable } from '@millrace/config';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { FastifyInstance } from 'fastify';
import type { BrokerDetails, ConfigRequest, ConfigRow, LossRequest, TopicLoss } from '../api.js';
import { unlessSlow } from '../cluster-watch.js';
import { ConsoleError } from '../errors.js';
import type { Services } from '../services.js';

export function addConfigRoutes(server: FastifyInstance, { admin, brokers, changes, clock, cluster, retention }: Services): void {
  server.get<{ Params: { broker: string } }>('/api/brokers/:broker', async ({ params }): Promise<BrokerDetails> => {
    const picture = await cluster.read();
    const broker = picture.brokers.find(({ nodeId }) => String(nodeId) === params.broker);
    if (broker === undefined) throw new ConsoleError(404, 'BROKER_ID_NOT_REGISTERED', `There is no broker ${params.broker}.`);
    const configs = await brokers.unlessDown(broker.nodeId, (signal) => configRows(admin, { type: 'broker', name: params.broker }, signal));
    return { nodeId: broker.nodeId, configs };
  });

  server.patch<{ Params: { topic: string }; Body: ConfigRequest }>('/api/topics/:topic/configs', ({ params, body }) =>
    change({ type: 'topic', name: params.topic }, body),
  );

  server.patch<{ Params: { broker: string }; Body: ConfigRequest }>('/api/brokers/:broker/configs', ({ params, body }) =>
    change(brokerResource(params.broker, body), body),
  );

  server.get<{ Params: { topic: string; name: string } }>('/api/topics/:topic/configs/:name/default', async ({ params }) => {
    const resource = { type: 'topic', name: params.topic, names: [params.name] } as const;
    const [described] = await admin.describeConfigs([resource], { includeSynonyms: true });
    return { value: await defaultValue(admin, described?.configs[0]) };
  });

  /** Changes nothing. The pages call it before each change of a setting. */
  server.post<{ Body: LossRequest }>('/api/losses', async ({ body }): Promise<TopicLoss[]> => {
    const isOfTopics = 'topics' in body;
    const name = isOfTopics ? body.name : [...topicTable.values()].find((one) => one.serverSynonyms?.[0]?.name === body.name)?.name;
    if (name === undefined) return [];
    const topics = isOfTopics ? body.topics : (await admin.describeTopics(null)).map(({ topic }) => topic);
    const losses = await mapConcurrently(topics, async (topic): Promise<TopicLoss[]> => {
      const { configs, error } = (await admin.describeConfigs([{ type: 'topic', name: topic }], { includeSynonyms: true }))[0]!;
      if (error !== null)
        return [{ topic, consequence: `its settings cannot be read, so the loss is unknown (${error.name})`, records: null }];
      if (!isOfTopics && configs.some((entry) => entry.name === name && entry.source === 'DYNAMIC_TOPIC_CONFIG')) return [];
      const value = body.value ?? (await commonDefault(configs.find((entry) => entry.name === name)));
      const losses = await dataLosses(admin, [{ topic, configs, changes: [{ name, value }] }], clock.now());
      const loss = losses.get(topic)!.get(name);
      return loss === undefined ? [] : [{ topic, ...loss }];
    });
    const found = losses.flat().toSorted((left, right) => (right.records ?? 0) - (left.records ?? 0));
    if (found.length === 0) return [];
    // Nobody should have to accept the loss by a value that the cluster refuses.
    const resource: ConfigResource = isOfTopics ? { type: 'topic', name: found[0]!.topic } : brokerResource(String(body.broker), body);
    const [checked] = await admin.alterConfigs([{ ...resource, changes: [{ name: body.name, value: body.value }] }], {
      validateOnly: true,
    });
    if (checked?.error?.name === 'INVALID_CONFIG' || checked?.error?.name === 'INVALID_REQUEST') throw checked.error;
    return found;
  });

  /** The value of a topic without its own. Null if that is unknown, or depends on the broker that leads a partition. */
  async function commonDefault(entry: ConfigEntry | undefined): Promise<string | null> {
    const names = topicTable.get(entry?.name ?? '')?.serverSynonyms?.map(({ name }) => name) ?? [];
    const all = (await cluster.read()).brokers.map(({ nodeId }) => ({ type: 'broker' as const, name: String(nodeId), names }));
    const described = await unlessSlow(admin.describeConfigs(all).catch(() => null));
    if (described === null || described.some(({ error }) => error !== null)) return null;
    const values = described.map(({ configs }) => JSON.stringify(names.map((name) => configs.find((one) => one.name === name)?.value)));
    return new Set(values).size === 1 ? defaultValue(admin, entry) : null;
  }

  async function change(resource: ConfigResource, { name, value }: ConfigRequest): Promise<object> {
    await changes.alterConfigs([{ ...resource, changes: [{ name, value }] }]);
    retention.refresh();
    return {};
  }
}

function brokerResource(broker: string, { isForAll }: ConfigRequest): ConfigResource {
  return { type: 'broker', name: isForAll === true ? '' : broker };
}

export async function configRows(admin: Admin, resource: ConfigResource, signal?: AbortSignal): Promise<ConfigRow[]> {
  const [description] = await admin.describeConfigs([resource], { includeDocumentation: true, includeSynonyms: true, signal });
  if (description === undefined) return [];
  if (description.error !== null) throw description.error;
  return description.configs
    .map(({ name, value, source, type, isReadOnly, isSensitive, documentation, synonyms }) => ({
      name,
      value,
      isDefault: resource.type === 'topic' ? source !== 'DYNAMIC_TOPIC_CONFIG' : source === 'DEFAULT_CONFIG',
      isReadOnly,
      isSensitive,
      source,
      type,
      documentation,
      synonyms,
    }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}
