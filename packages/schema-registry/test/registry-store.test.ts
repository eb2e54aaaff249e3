/** What the store does when its claim, its write or its reader fails, on a topic in memory. */
import { Simulation } from '@millrace/platform/simulated';
import { expect, test, vi } from 'vitest';
import { encodeRecord } from '../src/records/log-entry.js';
import { NotLeaderError, operations } from '../src/store/operation.js';
import { RegistryStore } from '../src/store/registry-store.js';
import { LogTimeoutError, RecordTooLargeError } from '../src/store/schema-log.js';
import { MemoryLog, MemoryTopic } from './memory-log.js';
import { someRules } from './registry-story.js';

const modeOf = (value: string) => ({ keytype: 'MODE', subject: 's', value }) as const;

async function withStore(story): Promise<void> {
  const simulation = new Simulation(1);
  const { platform, logger } = simulation.node('registry');
  const topic = new MemoryTopic();
  const log = new MemoryLog(topic);
  const store = new RegistryStore({ log, platform, rules: someRules, parsedSchemas: 10, timeoutMs: 500 });
  const wait = (ms: number) => new Promise((resolve) => simulation.after(ms, resolve));
  const write = (records = [modeOf('READONLY')]) => store.write(operations.updateMode, () => ({ records, response: 'done' }));
  const lead = () => {
    store.lead();
    return wait(10);
  };
  const rivalWrites = (record, epoch: number) => topic.append([encodeRecord(record, { epoch, name: 'rival' })], `${epoch}:rival`);
  /** The epoch and the type of each record in the topic. */
  const written = () => topic.entries.map(({ writer, key }) => `${Number.parseInt(writer)} ${JSON.parse(key).keytype}`);
  const mode = () => store.registry.state.modes.get('s');
  await simulation.complete(
    store.start(500).then(() => story({ store, log, logger, topic, wait, write, lead, rivalWrites, written, mode })),
  );
}

/** Calls `after` when the next records are in the topic, before the store hears of it. */
function duringAppend(log: MemoryLog, after: () => void): void {
  const append = log.append.bind(log);
  vi.spyOn(log, 'append').mockImplementationOnce((records) => append(records).finally(after));
}

test('a follower writes nothing', () =>
  withStore(async ({ write, written }) => {
    await expect(write()).rejects.toThrow(NotLeaderError);
    expect(written()).toEqual([]);
  }));

test.each([
  ['another instance is elected', ({ store }) => store.follow(), ['1 NOOP']],
  ['another instance claims the log', ({ rivalWrites }) => rivalWrites({ keytype: 'NOOP' }, 2), ['1 NOOP', '2 NOOP']],
])('decides nothing if %s during its claim', (_, interrupt, expected) =>
  withStore(async (world) => {
    duringAppend(world.log, () => interrupt(world));
    const decide = vi.fn(() => ({ records: [modeOf('READONLY')], response: null }));
    world.store.lead();
    await expect(world.store.write(operations.updateMode, decide)).rejects.toThrow(NotLeaderError);
    expect([decide.mock.calls, world.written()]).toEqual([[], expected]);
  }),
);

test('keeps its claim until another instance has claimed the log', () =>
  withStore(async ({ lead, write, wait, rivalWrites, written }) => {
    await lead();
    await write();
    await write([]);
    rivalWrites({ keytype: 'NOOP' }, 2);
    await wait(2_000);
    expect(written()).toHaveLength(3);
    await write();
    expect(written()).toEqual(['1 NOOP', '1 MODE', '2 NOOP', '3 NOOP', '3 MODE']);
  }));

test('does not acknowledge a record that follows the claim of another instance', () =>
  withStore(async ({ store, lead, rivalWrites, mode }) => {
    await lead();
    const decide = () => {
      rivalWrites({ keytype: 'NOOP' }, 2);
      return { records: [modeOf('READONLY')], response: null };
    };
    await expect(store.write(operations.updateMode, decide)).rejects.toThrow(NotLeaderError);
    expect(mode()).toBeUndefined();
  }));

test('writes the valid value over an ignored record without waiting for a request', () =>
  withStore(async ({ lead, write, wait, rivalWrites, written, mode }) => {
    await lead();
    await write();
    rivalWrites(modeOf('IMPORT'), 0);
    await wait(10);
    expect([written(), mode()]).toEqual([['1 NOOP', '1 MODE', '0 MODE', '1 MODE'], 'READONLY']);
  }));

test.each([
  ['a timeout', new LogTimeoutError('late'), 50002, ['1 NOOP', '2 NOOP']],
  ['a record that is too large', new RecordTooLargeError('large'), 42209, ['1 NOOP']],
])('claims the log again only if the records may still arrive: %s', (_, error, code, expected) =>
  withStore(async ({ log, lead, write, wait, written }) => {
    await lead();
    log.failNext = { error, isWritten: false };
    await expect(write()).rejects.toMatchObject({ code });
    await wait(2_000);
    expect(written()).toEqual(expected);
  }),
);

test('applies its own records without the reader', () =>
  withStore(async ({ topic, lead, write, mode }) => {
    await lead();
    topic.readers.clear();
    expect([await write(), mode()]).toEqual(['done', 'READONLY']);
  }));

test('fails a write and a catch-up if the reader does not deliver an earlier record', () =>
  withStore(async ({ store, topic, lead, write, rivalWrites, mode }) => {
    await lead();
    topic.readers.clear();
    rivalWrites({ keytype: 'NOOP' }, 2);
    await expect(write()).rejects.toMatchObject({ code: 50002 });
    await expect(store.reachEnd(100)).rejects.toMatchObject({ code: 50001 });
    expect(mode()).toBeUndefined();
  }));

test('skips records that it has applied or cannot read, and offsets without a record', () =>
  withStore(async ({ store, topic, lead, write, mode }) => {
    await lead();
    await write();
    await write([modeOf('IMPORT')]);
    const [reader] = topic.readers;
    reader.onEntries(topic.entries.slice(0, 2), 2);
    expect([mode(), store.position]).toEqual(['IMPORT', 3]);
    reader.onEntries([{ offset: 3, timestampMs: 0, key: 'no JSON', value: null, writer: null }], 9);
    expect([mode(), store.position]).toEqual(['IMPORT', 9]);
  }));

test('an ignored record of a deleted topic does not fail the write that gets its offset', () =>
  withStore(async ({ store, topic, lead, write, rivalWrites, mode }) => {
    await lead();
    const decide = () => {
      rivalWrites({ keytype: 'NOOP' }, 2);
      return { records: [modeOf('IMPORT')], response: null };
    };
    await expect(store.write(operations.updateMode, decide)).rejects.toThrow(NotLeaderError);
    topic.entries.length = 0;
    for (const reader of topic.readers) reader.onRestart();
    expect([await write([modeOf('IMPORT'), modeOf('READONLY')]), mode()]).toEqual(['done', 'READONLY']);
  }));

test('claims the log again if a late record of its own has a higher epoch, as one for a deleted topic can', () =>
  withStore(async ({ topic, lead, write, written }) => {
    await lead();
    const [{ key, value, writer }] = topic.entries;
    topic.append([{ key, value }], writer.replace('1:', '5:'));
    await write();
    expect(written()).toEqual(['1 NOOP', '5 NOOP', '6 NOOP', '6 MODE']);
  }));

test.each([
  [-1, 'the broker did not return the offsets of the records'],
  [7, 'offset 7 was not read within 500 ms'],
])('logs why a claim that got offset %i has failed', (offset, reason) =>
  withStore(async ({ store, log, logger, wait }) => {
    vi.spyOn(log, 'append').mockResolvedValueOnce([{ offset, timestampMs: 0 }]);
    store.lead();
    await wait(600);
    expect(logger.lines).toEqual([expect.stringContaining(reason)]);
  }),
);
