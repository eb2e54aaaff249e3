/**
 * Measures how the cost of each request grows with each of its lists: `npm run request-growth [-- part of an API's name]`. It sends the list with
 * 2,000 and with 20,000 elements, all equal and all different, to a broker in this process, and prints those whose processor time grows
 * more than twice as fast as the list, or whose response is very large.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { apiTable } from '@millrace/broker/internal';
import { type MessageCodec, uuidFromBytes } from '@millrace/protocol/internal';
import { RawClient } from './raw-client.js';
import { requestFrame } from './requests.js';

const USUAL = 2_000;
const NOTICEABLE_MS = 400;
const LARGE_RESPONSE_BYTES = 8_000_000;
const definitions = join(import.meta.dirname, '../../packages/protocol/definitions');
/** Requests of other nodes, and those that change the quorum or end the connection. */
const leftOut = /Quorum|Raft|Broker|Controller|Sasl|Telemetry/;

interface Field {
  readonly name: string;
  readonly type: string;
  readonly fields: Field[];
}

/** The fields of a request in its newest version. */
function fieldsOf(definition: string, version: number): Field[] {
  const structs = new Map<string, Field[]>();
  const structOf = (name: string): Field[] => structs.get(name) ?? structs.set(name, []).get(name)!;
  const levels = [structOf('')];
  const request = /^request .*\n((?: .*\n)*)/m.exec(definition)![1]!;
  for (const [, indent, name, type, from, more, to] of request.matchAll(/^( +)(\w+) (\S+)(?: (\d+)(\+)?(?:-(\d+))?)?/gm)) {
    const field = { name: name!, type: type!, fields: structOf(type!.replace('[]', '')) };
    const isPresent = from === undefined || (version >= Number(from) && (more !== undefined || version <= Number(to ?? from)));
    if (name !== 'struct' && isPresent) levels[indent!.length / 2 - 1]!.push(field);
    levels[indent!.length / 2] = field.fields;
  }
  return structOf('');
}

function listsOf(fields: readonly Field[], prefix = ''): string[] {
  return fields.flatMap(({ name, type, fields: inner }) => [
    ...(type.startsWith('[]') ? [prefix + name] : []),
    ...listsOf(inner, `${prefix}${name}.`),
  ]);
}

interface Shape {
  readonly list: string;
  readonly count: number;
  readonly areEqual: boolean;
  readonly topicId: string;
}

/** Element 0 names the topic, partition and group that exist. */
function messageOf(fields: readonly Field[], shape: Shape, prefix = '', index = 0): Record<string, unknown> {
  const entries = fields.map((field) => {
    const path = prefix + field.name;
    const one = (at: number): unknown =>
      /^(\[\])?[A-Z]/.test(field.type) ? messageOf(field.fields, shape, `${path}.`, at) : scalarOf(field, at, shape.topicId);
    if (!field.type.startsWith('[]')) return [field.name, one(index)];
    const length = path === shape.list ? shape.count : 1;
    return [field.name, Array.from({ length }, (_, at) => one(shape.areEqual ? 0 : at))];
  });
  return Object.fromEntries(entries) as Record<string, unknown>;
}

const usual: Readonly<Record<string, unknown>> = {
  validateOnly: true,
  resourceType: 2,
  resourceTypeFilter: 2,
  resourcePatternType: 3,
  patternTypeFilter: 3,
  operation: 2,
  permissionType: 3,
  acks: 1,
  numPartitions: 1,
  replicationFactor: 1,
  replicaId: -1,
  generationIdOrMemberEpoch: -1,
  sessionTimeoutMs: 30_000,
  rebalanceTimeoutMs: 1000,
  timeoutMs: 1000,
  principal: 'User:a',
  host: '*',
};

function scalarOf({ name, type }: Field, index: number, topicId: string): unknown {
  if (name in usual) return usual[name];
  if (type.endsWith('string')) return index === 0 ? 't' : `t${index}`;
  if (type.endsWith('uuid')) return index === 0 ? topicId : uuidFromBytes(Buffer.from(String(index).padStart(16)));
  if (type === 'bool') return false;
  return type === 'bytes' || type === 'records' ? new Uint8Array(0) : /int(32|64)/.test(type) ? index : 0;
}

async function cost(port: number, frame: Uint8Array): Promise<{ ms: number; bytes: number }> {
  const client = await RawClient.connect(port);
  const before = process.cpuUsage();
  client.send(frame);
  const response = await client.frame();
  const { user, system } = process.cpuUsage(before);
  client.destroy();
  return { ms: Math.round((user + system) / 1000), bytes: response?.length ?? 0 };
}

const properties = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'group.initial.rebalance.delay.ms': '0',
};
let measured = 0;
for (const file of readdirSync(definitions)) {
  const definition = readFileSync(join(definitions, file), 'utf8');
  const row = apiTable.find(({ name, on }) => on.includes('broker') && definition.includes(`api ${name} `));
  if (row === undefined || leftOut.test(row.name) || !new RegExp(process.argv[2] ?? '').test(row.name)) continue;
  const fields = fieldsOf(definition, row.maxVersion);
  if (listsOf(fields).length === 0) continue;
  const codec = (await row.load()).request as MessageCodec<unknown>;
  const broker = await startBroker({ properties, logLevel: 'silent' });
  const admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  await admin.createTopics([{ topic: 't', partitions: 1 }]);
  await admin.alterConsumerGroupOffsets('t', [{ topic: 't', partition: 0, offset: 0 }]);
  await admin.fenceProducer('t');
  const [{ topicId }] = (await admin.describeTopics(['t'])) as unknown as [{ topicId: string }];
  // Half of the different names are denied, so that guards have to split the request.
  const denial = {
    resourceName: 't1',
    patternType: 'prefixed',
    principal: 'User:*',
    host: '*',
    operation: 'all',
    permission: 'deny',
  } as const;
  await admin.createAcls((['topic', 'group', 'transactional-id'] as const).map((resourceType) => ({ ...denial, resourceType })));
  await admin.close();
  const port = Number(broker.bootstrapServers.split(':').at(-1));
  for (const list of listsOf(fields)) {
    for (const areEqual of [true, false]) {
      const send = (count: number) =>
        cost(port, requestFrame(codec, messageOf(fields, { list, count, areEqual, topicId }), row.maxVersion));
      const [small, large] = [await send(USUAL), await send(10 * USUAL)];
      measured++;
      if ((large.ms > NOTICEABLE_MS && large.ms > 20 * small.ms) || large.ms > 4 * NOTICEABLE_MS || large.bytes > LARGE_RESPONSE_BYTES)
        console.log(
          `${row.name} ${list}, ${areEqual ? 'equal' : 'different'}: ${small.ms} ms, then ${large.ms} ms and ${large.bytes} bytes`,
        );
    }
  }
  await broker.stop();
}
console.log(`${measured} lists were measured`);
