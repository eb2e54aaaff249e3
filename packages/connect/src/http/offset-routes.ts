/** Reading and changing the offsets of connectors (KIP-875). */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { ConsumerOptions } from '@millrace/consumer';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { Connector, SourcePosition } from '../connector.js';
import { RequestError } from '../errors.js';
import type { ConnectorEntry } from '../herder/config-state.js';
import { readOptions } from '../options/option.js';
import { findConnector } from '../options/validate-connector.js';
import { ConnectorOffsets } from '../store/connector-offsets.js';
import { deleteSinkNotes } from '../store/sink-notes.js';
import type { SourceOffset } from '../store/source-offsets.js';
import { groupOf } from '../worker/sink-task.js';
import { entryOf } from './connector-routes.js';
import type { ApiContext, Call, Reply, Route } from './server.js';
import { connectorClientOptions } from '../worker/client-options.js';

export const offsetRoutes: readonly Route[] = [
  { method: 'GET', path: '/connectors/:name/offsets', handle: readOffsets },
  { method: 'PATCH', path: '/connectors/:name/offsets', isForLeader: true, handle: alterOffsets },
  { method: 'DELETE', path: '/connectors/:name/offsets', isForLeader: true, handle: resetOffsets },
];

async function readOffsets(call: Call, context: ApiContext): Promise<Reply> {
  const entry = entryOf(call, context);
  return { body: { offsets: await offsetsOf(entry, context) } };
}

async function withOffsets<Result>(
  { name, config }: ConnectorEntry,
  context: ApiContext,
  use: (offsets: ConnectorOffsets) => Result | Promise<Result>,
): Promise<Result> {
  const offsets = new ConnectorOffsets(name, context.providers.resolve(config), context);
  try {
    await offsets.load();
    return await use(offsets);
  } finally {
    await offsets.close();
  }
}

/** Overrides can give a sink another group, and another cluster. */
async function withGroup<Result>(
  { name, config }: ConnectorEntry,
  context: ApiContext,
  use: (admin: Admin, group: string) => Promise<Result>,
): Promise<Result> {
  const { groupId = groupOf(name), ...client } = context.providers.with(config, (resolved) =>
    connectorClientOptions<ConsumerOptions>('consumer', { groupId: { type: 'string' } }, resolved, context),
  );
  if (String(client.bootstrapServers) === String(context.client.bootstrapServers)) return use(context.admin, groupId);
  await using admin = new Admin(client);
  return await use(admin, groupId);
}

async function offsetsOf(entry: ConnectorEntry, context: ApiContext): Promise<SourceOffset[]> {
  if (findConnector(context.plugins, entry.config['connector.class'] ?? '').kind === 'source')
    return withOffsets(entry, context, (offsets) => offsets.all());
  const committed = await withGroup(entry, context, (admin, group) => admin.listConsumerGroupOffsets(group));
  return committed.map(({ topic, partition, offset }) => ({
    partition: { kafka_topic: topic, kafka_partition: partition },
    offset: { kafka_offset: offset },
  }));
}

async function alterOffsets(call: Call, context: ApiContext): Promise<Reply> {
  const given = (call.body as { readonly offsets?: readonly SourceOffset[] } | null)?.offsets ?? [];
  if (given.length === 0) throw new RequestError(400, 'Partitions / offsets need to be provided for an alter offsets request');
  const { entry, connector } = await stoppedConnector(call, context);
  if (connector.kind === 'sink') return withGroup(entry, context, (admin, group) => alterSink(entry, given, admin, group));
  const options = context.providers.with(entry.config, (resolved) => readOptions(connector.options, resolved));
  for (const { partition, offset } of given) connector.checkOffset?.(options, partition, offset);
  await withOffsets(entry, context, (offsets) => offsets.replace(given, connector.keptMembers));
  return changed('altered', connector.checkOffset !== undefined);
}

async function resetOffsets(call: Call, context: ApiContext): Promise<Reply> {
  const { entry, connector } = await stoppedConnector(call, context);
  if (connector.kind === 'sink') {
    const [deleted] = await withGroup(entry, context, (admin, group) => resultsOf(admin.deleteConsumerGroups([group])));
    if (deleted?.error !== null && deleted?.error.code !== ErrorCode.GROUP_ID_NOT_FOUND)
      throw stillRunning(entry.name, 'reset', deleted?.error);
    await deleteSinkNotes(context.offsets, entry.name);
    return changed('reset', true);
  }
  await withOffsets(entry, context, (offsets) => {
    const deleted = offsets.all().map(({ partition }) => ({ partition, offset: null }));
    return offsets.replace(deleted, connector.keptMembers);
  });
  return changed('reset', connector.checkOffset !== undefined);
}

async function alterSink({ name }: ConnectorEntry, given: readonly SourceOffset[], admin: Admin, group: string): Promise<Reply> {
  const parsed = given.map(({ partition, offset }) => ({
    ...partitionOf(partition),
    offset: offset === null ? null : offsetNumber(offset),
  }));
  const [kept, removed] = [parsed.filter(({ offset }) => offset !== null), parsed.filter(({ offset }) => offset === null)];
  try {
    if (kept.length > 0)
      await admin.alterConsumerGroupOffsets(
        group,
        kept.map((one) => ({ ...one, offset: Number(one.offset) })),
      );
    if (removed.length > 0) await admin.deleteConsumerGroupOffsets(group, removed);
  } catch (error) {
    throw error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_MEMBER_ID ? stillRunning(name, 'alter', error) : error;
  }
  return changed('altered', true);
}

/** @throws RequestError 400 */
function partitionOf(partition: SourcePosition | null): { readonly topic: string; readonly partition: number } {
  const { kafka_topic: topic, kafka_partition: number } = partition ?? {};
  if (topic === undefined || topic === null || number === undefined || number === null)
    throw new RequestError(400, "The partition for a sink connector offset must contain the keys 'kafka_topic' and 'kafka_partition'");
  if (!/^\d+$/.test(String(number)))
    throw new RequestError(
      400,
      `Failed to parse the following Kafka partition value in the provided offsets: '${String(number)}'. Partition values for sink connectors need to be integers.`,
    );
  return { topic: String(topic), partition: Number(number) };
}

function offsetNumber(offset: SourcePosition): number {
  const text = String(offset['kafka_offset'] ?? '');
  if (!/^\d+$/.test(text))
    throw new RequestError(
      400,
      `Failed to parse the following Kafka offset value in the provided offsets: '${text}'. Offset values for sink connectors need to be integers.`,
    );
  if (!Number.isSafeInteger(Number(text))) throw new RequestError(400, `kafka_offset=${text}: expected at most ${Number.MAX_SAFE_INTEGER}`);
  return Number(text);
}

interface Stopped {
  readonly entry: ConnectorEntry;
  readonly connector: Connector;
}

/** @throws RequestError if the connector runs */
async function stoppedConnector(call: Call, context: ApiContext): Promise<Stopped> {
  const { herder, plugins } = context;
  const entry = requireStopped(call, context);
  const connector = findConnector(plugins, entry.config['connector.class'] ?? '');
  if (connector.kind === 'sink' || !herder.isExactlyOnce) return { entry, connector };
  // A task on a worker that is cut off could still write its offsets.
  await herder.fenceOlderTasks(entry.name);
  return { entry: requireStopped(call, context), connector };
}

/** @throws RequestError */
function requireStopped(call: Call, context: ApiContext): ConnectorEntry {
  const entry = entryOf(call, context);
  if (entry.targetState === 'STOPPED' && (entry.tasks?.configs.length ?? 0) === 0) return entry;
  throw new RequestError(
    400,
    `Connectors must be in the STOPPED state before their offsets can be modified. This can be done for the specified connector by issuing a 'PUT' request to the '/connectors/${entry.name}/stop' endpoint`,
  );
}

/** @param isChecked whether the connector knows about offsets that users change */
function changed(what: 'altered' | 'reset', isChecked: boolean): Reply {
  const message = isChecked
    ? `The offsets for this connector have been ${what} successfully`
    : `The Connect framework-managed offsets for this connector have been ${what} successfully. However, if this connector manages offsets externally, they will need to be manually ${what} in the system that the connector uses.`;
  return { body: { message } };
}

function stillRunning(name: string, what: 'alter' | 'reset', cause: Error | undefined): RequestError {
  const error = new RequestError(
    500,
    `Failed to ${what} consumer group offsets for connector ${name} either because its tasks haven't stopped completely yet or the connector was resumed before the request to ${what} its offsets could be successfully completed. If the connector is in a stopped state, this operation can be safely retried. If it doesn't eventually succeed, the Connect cluster may need to be restarted to get rid of the zombie sink tasks.`,
  );
  error.cause = cause;
  return error;
}
