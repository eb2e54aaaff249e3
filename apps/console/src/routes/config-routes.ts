/** Settings of topics and brokers, with the places where they are set. */
import type { Admin, ConfigResource } from '@millrace/client';
import type { FastifyInstance } from 'fastify';
import type { BrokerDetails, ConfigRequest, ConfigRow } from '../api.js';
import { ConsoleError } from '../errors.js';
import type { Services } from '../services.js';

export function addConfigRoutes(server: FastifyInstance, { admin, brokers, changes, cluster, retention }: Services): void {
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
    change({ type: 'broker', name: body.isForAll === true ? '' : params.broker }, body),
  );

  async function change(resource: ConfigResource, { name, value }: ConfigRequest): Promise<object> {
    await changes.alterConfigs([{ ...resource, changes: [{ name, value }] }]);
    retention.refresh();
    return {};
  }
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
