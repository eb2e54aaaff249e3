/**
 * Whatever fails while connectors are created, restarted and deleted, no rejection is left unhandled, because that ends the worker. The seed
 * decides which calls fail: those of the logs, of the group, of the leader, of a converter and of the connector. Kafka is never reachable.
 */
import { setImmediate, setTimeout as wait } from 'node:timers/promises';
import { nodePlatform } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { expect, onTestFinished, test } from 'vitest';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { defineSink, defineSource } from '../src/connector.js';
import { NotLoaded } from '../src/errors.js';
import { connectorRecord, deletionRecords } from '../src/herder/config-state.js';
import { Herder } from '../src/herder/herder.js';
import { alone } from '../src/herder/membership.js';
import { LogLevels } from '../src/log-levels.js';
import { ConfigProviders } from '../src/options/config-providers.js';
import { Plugins } from '../src/plugins.js';
import { StopDeadline } from '../src/stop-deadline.js';
import { MemoryLog } from '../src/store/connect-log.js';
import { SourceOffsets } from '../src/store/source-offsets.js';

test.each(seeds({ short: 20, full: 300 }))('leaves no rejection unhandled: seed %i', async (seed) => {
  allowLoggedErrors(/^a (record|task has|connector has) failed .*error=".* has failed/);
  const unhandled = [];
  const onUnhandled = (error) => unhandled.push(error.stack);
  process.on('unhandledRejection', onUnhandled);
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled));

  const random = seededRandom(seed);
  const pick = (choices) => choices[random.below(choices.length)];
  const mayFail = async (what: string) => {
    if (random.below(2) === 0) await wait(random.below(4));
    if (random.below(4) === 0) throw new Error(`${what} has failed`);
  };
  const unreliableLog = (name: string) => {
    const log = new MemoryLog();
    return {
      start: (onRecord) => log.start(onRecord),
      append: (records) => mayFail(`a write to ${name}`).then(() => log.append(records)),
      readToEnd: () => mayFail(`a read of ${name}`),
      stop: () => log.stop(),
    };
  };
  const common = { version: '1', options: {}, tasks: () => mayFail('tasks').then(() => [{}]) };
  const source = defineSource({
    ...common,
    name: 'test.Source',
    async *read({ signal, onWritten }) {
      onWritten(
        () => {},
        () => mayFail('onEnd'),
      );
      try {
        for (let position = 0; !signal.aborted; position++) {
          await wait(1);
          await mayFail('a poll');
          const record = { topic: 't', value: 'x', sourcePartition: {}, sourceOffset: { position } };
          yield [{ ...record, ...pick([{}, { isOffsetOnly: true, flushesOffsets: true }, { routing: 'key' }, { routing: 'all' }]) }];
        }
      } finally {
        await mayFail('the end of a source');
      }
    },
  });
  const sink = defineSink({
    ...common,
    name: 'test.Sink',
    open: () => mayFail('open').then(() => ({ put: () => mayFail('put'), stop: () => mayFail('stop') })),
  });
  const toBytes = () => {
    if (random.below(2) === 0) throw new NotLoaded(mayFail('a load'));
    return null;
  };
  const converter = { name: 'test.Late', version: '1', options: {}, isForHeaders: false, isForRecords: true, create: () => ({ toBytes }) };

  const platform = nodePlatform({ log: { level: 'silent' } });
  const plugins = new Plugins([source, sink], [converter]);
  const offsets = new SourceOffsets(unreliableLog('offsets'));
  await offsets.start();
  const herder = new Herder({
    platform,
    plugins,
    providers: new ConfigProviders({}, platform.files, {}),
    configs: unreliableLog('configs'),
    statuses: unreliableLog('statuses'),
    leaderWriter: null,
    membership: { ...alone, isLeader: random.below(4) > 0 },
    workerId: () => 'a:1',
    tracksTopics: true,
    services: {
      levels: new LogLevels(platform.logger, platform.clock),
      platform,
      plugins,
      client: { bootstrapServers: ['127.0.0.1:1'], platform },
      config: { 'key.converter': 'test.Late', 'value.converter': 'test.Late' },
      offsets,
      flushIntervalMs: 2,
      stopTimeoutMs: 5,
      stopDeadline: new StopDeadline(platform, 5),
    },
    publishTasks: () => mayFail('a call of the leader'),
    exactlyOnce: null,
  });
  await herder.start();

  const create = (name) => {
    const config = { name, 'connector.class': pick(['test.Source', 'test.Sink']), topics: 't', 'errors.tolerance': pick(['all', 'none']) };
    return herder.append([connectorRecord(name, config)]);
  };
  const requests = [create, create, (name) => herder.append(deletionRecords(name)), (name) => herder.restart({ connector: name, task: 0 })];
  for (let step = 0; step < 15; step++) {
    // The REST API responds with the error of a request.
    await pick(requests)(pick(['a', 'b'])).catch(() => {});
    await wait(random.below(8));
  }
  await herder.stop();
  await wait(5);
  await setImmediate();
  expect(unhandled).toEqual([]);
});
