/** Invalid dynamic settings: the controller refuses them, and a node ignores those that are stored already. */
import { ConfigResourceType, metadataRecord } from '@millrace/metadata';
import { openConnection } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { incrementalAlterConfigs } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, type Properties, type Story, withBroker } from '../story.js';

const { BROKER, TOPIC } = ConfigResourceType;
const [SET, DELETE, APPEND] = [0, 1, 2];
const MAP = 'listener.security.protocol.map';

function request(resourceName: string, settings: Properties, configOperation = SET) {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation, value }));
  return { resources: [{ resourceType: BROKER, resourceName, configs }], validateOnly: false };
}

/** Sends changes to the active controller, as `--bootstrap-controller` does. Each returns its error message. */
async function toController(story: ClusterStory) {
  const own = story.node(1).node.quorum.leaderId;
  const limits = { requestTimeoutMs: 5000, connectTimeoutMs: 5000, maxInFlightRequests: 1, maxResponseBytes: 2 ** 20 };
  const { platform } = story.member(own).host;
  const connection = await openConnection({ host: `n${own}`, port: 9093 }, { platform, clientId: 'c', ...limits });
  const alter = async (id: number | '', settings: Properties, operation = SET): Promise<string | null> =>
    (await connection.send(incrementalAlterConfigs, request(String(id), settings, operation))).responses[0]!.errorMessage;
  return { own, other: (own % 3) + 1, alter };
}

/** Writes settings without a check, as another release may have done. */
async function store({ node }: Story, resourceType: number, resourceName: string, settings: Properties): Promise<void> {
  const records = Object.entries(settings).map(([name, value]) =>
    metadataRecord('ConfigRecord', 0, { resourceType, resourceName, name, value }),
  );
  await node.activeController!.decide(() => ({ records, events: [], response: null }));
}

test('the controller refuses what a broker could not use', () =>
  tellCluster(3, {}, async (story) => {
    const { own, other, alter } = await toController(story);
    const [plain, controller] = [`PLAINTEXT://n${other}:9092`, `CONTROLLER://n${other}:9093`];
    const refused: [number | '', Properties, string][] = [
      [other, { listeners: 'nonsense' }, 'expected NAME://host:port'],
      [other, { listeners: '' }, 'expected at least one listener'],
      [other, { listeners: `${plain},${controller},B://b:9092` }, 'different port'],
      [other, { listeners: plain }, 'controller listener CONTROLLER'],
      [other, { listeners: `B://b:1,${controller}` }, 'listener between brokers'],
      [other, { listeners: `${plain},${controller},B://b:1`, [MAP]: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT' }, 'listener B'],
      [other, { [MAP]: 'PLAINTEXT:NONE' }, 'expected NAME:PROTOCOL'],
      [other, { [MAP]: 'PLAINTEXT:PLAINTEXT' }, 'No security protocol defined for listener CONTROLLER'],
      [other, { [MAP]: 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' }, 'cannot be updated for existing listener PLAINTEXT'],
      [own, { listeners: `PLAINTEXT://n${own}:9099,CONTROLLER://n${own}:9093` }, 'cannot move'],
      [other, { 'max.connections.per.ip.overrides': 'a' }, 'expected host:count'],
      [other, { 'max.connections.per.ip': '0', 'max.connections.per.ip.overrides': '' }, 'expected a number ≥ 1'],
      [other, { 'log.cleaner.dedupe.buffer.size': '2000000', 'log.cleaner.threads': '2' }, '1 MiB per cleaner thread'],
      [other, { 'log.roll.ms': '0' }, 'log.roll.ms'],
      [other, { 'log.flush.interval.ms': '-1' }, 'log.flush.interval.ms'],
      [other, { 'listener.name.plaintext.ssl.client.auth': 'always' }, 'listener.name.plaintext.ssl.client.auth'],
      ['', { 'log.retention.ms': '0' }, 'log.retention.ms'],
      ['', { 'max.connections': '0' }, 'max.connections'],
      ['', { 'max.connections.per.ip': '0' }, 'expected a number ≥ 1'],
    ];
    for (const [id, settings, text] of refused) expect(await alter(id, settings), JSON.stringify(settings)).toContain(text);
    expect(await alter(other, { listeners: 'B://b:1' }, APPEND)).toContain('Send the change to that broker');
    // The file of the other broker may have what these need.
    expect(await alter(other, { 'log.cleaner.threads': '200' })).toBeNull();
    const listeners = `${plain},${controller},B://n${other}:9094`;
    expect(await alter(other, { listeners, [MAP]: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,B:PLAINTEXT' })).toBeNull();
    await story.until(() => story.node(own).node.image.brokers.get(other)!.listeners.length === 2);
    expect(await alter(other, { listeners: '', [MAP]: '' }, DELETE)).toBeNull();
  }));

test('a broker refuses what does not fit its file, also if another node is the controller', () =>
  tellCluster(3, {}, async (story) => {
    const { other } = await toController(story);
    const { responses } = await story.ask(other, incrementalAlterConfigs, request(String(other), { 'log.cleaner.threads': '200' }));
    expect(responses[0]!.errorMessage).toContain('1 MiB per cleaner thread');
  }));

test.each(['1', ''])('a broker runs and starts with invalid stored settings of broker %j', (id) =>
  withBroker({ 'log.segment.bytes': '2000000' }, async (story) => {
    await story.createTopic('t');
    const invalid = {
      'num.replica.fetchers': 'many',
      'log.segment.bytes': '14',
      'log.roll.ms': '0',
      'log.flush.interval.ms': '-1',
      'log.cleaner.dedupe.buffer.size': '0',
      'max.connections': '0',
      'max.connection.creation.rate': '0',
      'max.connections.per.ip': '0',
      'max.connections.per.ip.overrides': 'a',
      'node.id': '7',
    };
    const listeners = { listeners: 'nonsense', [MAP]: 'nonsense' };
    await store(story, BROKER, id, { ...invalid, ...listeners, 'log.retention.ms': '-5', 'log.retention.bytes': '5000000' });
    await store(story, TOPIC, 't', { 'segment.bytes': '14' });
    await story.restart();
    expect(await story.produceTo('t', 0, batch(['a']))).toMatchObject({ errorCode: ErrorCode.NONE });
    expect(story.partition('t', 0)!.log.config).toMatchObject({ segmentBytes: 2_000_000, retentionMs: -1, retentionBytes: 5_000_000 });
    const warnings = story.host.logger.lines.filter((line) => line.includes('ignoring an invalid dynamic setting')).join();
    for (const name of Object.keys(invalid)) expect(warnings).toContain(name);
    for (const change of [request(id, { 'message.max.bytes': '5000' }), request(id, listeners, DELETE), request(id, invalid, DELETE)])
      expect((await story.request(incrementalAlterConfigs, change)).responses[0]!.errorMessage).toBeNull();
  }),
);

test('a cluster starts with stored connection limits that would keep its controllers apart', () =>
  tellCluster(3, {}, async (story) => {
    const { alter } = await toController(story);
    expect(await alter('', { 'max.connections': '1' })).toBeNull();
    await story.wait(1000);
    for (const { id } of story.members) story.crash(id, { powerLost: false });
    let started = 0;
    for (const { id } of story.members) void story.restart(id).then(() => started++);
    await story.until(() => started === 3);
    expect(await (await toController(story)).alter('', { 'max.connections': '' }, DELETE)).toBeNull();
  }));
