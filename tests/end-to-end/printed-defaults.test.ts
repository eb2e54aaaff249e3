/**
 * Readers copy defaults from tooltips and the reference. Each printed default must therefore give the same settings as leaving the option
 * out, also together with any other option. If that does not hold, the option's tooltip must say "Default: automatic".
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { adminOptionTable } from '@millrace/admin/internal';
import {
  consumerOptionTable,
  consumerSettings,
  runOptionTable,
  shareConsumerOptionTable,
  shareRunOptionTable,
} from '@millrace/consumer/internal';
import { clientOptionTable, clientSettings, ownOptions } from '@millrace/network-client';
import { Simulation } from '@millrace/platform/simulated';
import { producerOptionTable, producerSettings } from '@millrace/producer/internal';
import { Topology } from '@millrace/streams';
import { schedulerOptionTable, streamsOptionTable } from '@millrace/streams/internal';
import { expect, test } from 'vitest';
// @boundaries-ignore No other package needs these settings, so they are not exported.
import { runSettings } from '../../packages/consumer/src/run/run-options.js';
// @boundaries-ignore No other package needs these settings, so they are not exported.
import { shareConsumerSettings } from '../../packages/consumer/src/share/share-consumer-options.js';
// @boundaries-ignore No other package needs these settings, so they are not exported.
import { shareRunSettings } from '../../packages/consumer/src/share/share-run-options.js';
// @boundaries-ignore No other package needs these settings, so they are not exported.
import { streamsSettings } from '../../packages/streams/src/runtime/streams-options.js';
// @boundaries-ignore No other package needs these settings, so they are not exported.
import { registrySettings } from '../../packages/serde/src/registry/registry-options.js';
// @boundaries-ignore The scripts are not a package.
import { sections } from '../../scripts/options/sections.js';
// @boundaries-ignore The scripts are not a package.
import { literalOf, tooltipsOf } from '../../scripts/options/tooltips.js';

const ignore = (): void => {};
const address = { bootstrapServers: 'localhost:9092' };
const producer = { send: ignore, transaction: ignore };
const deadLetter = { topic: 'dead', producer };

/** The admin client keeps its settings to itself, so this measures how long a call waits for an unreachable cluster. */
async function adminSettings(options) {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('admin');
  const admin = new Admin({ ...options, platform, logLevel: 'silent' });
  const failedAfterMs = await simulation.complete(admin.listTopics().catch(() => platform.clock.monotonic()));
  await simulation.complete(admin.close());
  return { failedAfterMs };
}

/** `more` has the options whose values cannot be made from the type in their row. */
const tables = {
  clientOptionTable: {
    rows: clientOptionTable,
    settingsOf: (options) => clientSettings(options, 'test'),
    required: address,
    more: [{ sasl: { mechanism: 'PLAIN', username: 'ann', password: 'secret' } }, { securityProtocol: 'SSL' }, { logger: console }],
  },
  producerOptionTable: { rows: producerOptionTable, settingsOf: producerSettings, required: address },
  consumerOptionTable: { rows: consumerOptionTable, settingsOf: consumerSettings, required: address },
  shareConsumerOptionTable: { rows: shareConsumerOptionTable, settingsOf: shareConsumerSettings, required: { ...address, groupId: 'a' } },
  runOptionTable: {
    rows: runOptionTable,
    settingsOf: runSettings,
    required: { eachMessage: ignore },
    more: [
      { eachMessage: undefined, eachBatch: ignore },
      { transaction: producer },
      { deadLetter },
      { deadLetter, retryTopics: [{ topic: 'retry', delayMs: 1 }] },
    ],
  },
  shareRunOptionTable: {
    rows: shareRunOptionTable,
    settingsOf: shareRunSettings,
    required: { eachMessage: ignore },
    more: [{ deadLetter }],
  },
  adminOptionTable: { rows: ownOptions(adminOptionTable), settingsOf: adminSettings, required: address },
  streamsOptionTable: {
    rows: streamsOptionTable,
    settingsOf: (options) => streamsSettings(options, new Topology().addSource('in', 'in').addSink('out', 'out', {}, 'in')),
    required: { ...address, applicationId: 'a' },
    more: [{ consumer: { autoOffsetReset: 'latest' } }],
  },
};

/** The defaults that a tooltip gives in words, as a reader would write them beside the other options. */
const inWords = {
  'clientOptionTable.securityProtocol': ({ sasl }) => (sasl === undefined ? 'PLAINTEXT' : 'SASL_PLAINTEXT'),
  'consumerOptionTable.enableAutoCommit': ({ groupId }) => groupId !== undefined,
  'consumerOptionTable.partitionAssignors': () => ['range', 'cooperative-sticky'],
  'streamsOptionTable.commitIntervalMs': ({ processingGuarantee }) => (processingGuarantee === 'at_least_once' ? 30_000 : 100),
};

/** These options cannot be set at all beside certain others, or without them. The error names the option, so nothing changes unnoticed. */
const refused = {
  consumerOptionTable: ['heartbeatIntervalMs with groupProtocol', 'partitionAssignors with groupProtocol'],
  runOptionTable: ['partitionsConcurrentlyProcessed with recordsConcurrentlyProcessed', 'readAheadBytes alone'],
  streamsOptionTable: ['numStandbyReplicas with groupProtocol'],
};

/** Returns the text after "Default:" in each tooltip of the section that `isWanted` accepts. */
function statedDefaults(isWanted): Record<string, string | null> {
  const tooltips = sections.find(isWanted)!.types.flatMap((type) => tooltipsOf(type).tooltips);
  return Object.fromEntries(tooltips.map(({ name, stated }) => [name, stated]));
}

/** Returns a function that gives the printed default for the other options, or null if no value is printed. */
function printedDefault(table: string, name: string, stated: string | null) {
  const value = literalOf(stated);
  if (value !== undefined) return () => value;
  if (!/^(`['[]|\d|true|false)/.test(stated ?? '')) return null;
  expect(Object.keys(inWords), 'add the default that the tooltip gives').toContain(`${table}.${name}`);
  return inWords[`${table}.${name}`];
}

function valuesOf({ type, min = 0 }): unknown[] {
  if (type === 'number') return [min, 2, 200_000];
  if (type === 'boolean') return [true, false];
  if (type === 'string') return ['a'];
  if (type.includes('=>')) return [ignore];
  return type.split(' | ').flatMap((one) => (/^('.*'|-?\d+)$/.test(one) ? [JSON.parse(one.replaceAll("'", '"'))] : []));
}

/** Returns the settings as text, in which functions are equal, or the error. */
async function outcomeOf(settingsOf, options): Promise<string | Error> {
  try {
    return JSON.stringify(await settingsOf(options));
  } catch (error) {
    return error as Error;
  }
}

/** Returns the valid options that consist of the required ones and at most one more, each with its settings. */
async function validOptions(table: string) {
  const { rows, settingsOf, required, more = [] } = tables[table];
  const others = Object.entries(rows).flatMap(([name, row]) => valuesOf(row).map((value) => ({ [name]: value })));
  const valid = [];
  for (const other of [{}, ...more, ...others]) {
    const given = { ...required, ...other };
    const settings = await outcomeOf(settingsOf, given);
    const circumstances = Object.keys(other).length === 0 ? 'alone' : `with ${Object.keys(other).join(', ')}`;
    if (typeof settings === 'string') valid.push({ given, settings, circumstances });
  }
  return valid;
}

/**
 * Writes each of the `defaults` beside all valid options, and names the first circumstances in which that matters. `unseen` has
 * the options whose other values do not show in the settings either, so that the comparison would prove nothing.
 */
async function compare(table: string, defaults): Promise<{ changed: string[]; refused: string[]; unseen: string[] }> {
  const { rows, settingsOf } = tables[table];
  const valid = await validOptions(table);
  const found = { changed: new Map(), refused: new Map(), unseen: [] };
  for (const [name, stated] of Object.entries<string | null>(defaults)) {
    const valueFor = printedDefault(table, name, stated);
    if (valueFor === null) continue;
    const row = rows[name];
    let isSeen = valuesOf(row).length < 2;
    for (const { given, settings, circumstances } of valid.filter((one) => !(name in one.given))) {
      const outcomeWith = (value: unknown) => outcomeOf(settingsOf, { ...given, [name]: value });
      if (!isSeen) isSeen = (await Promise.all(valuesOf(row).map(outcomeWith))).some((one) => typeof one === 'string' && one !== settings);
      const written = await outcomeWith(valueFor(given));
      const cases = written instanceof Error && written.message.includes(name) ? found.refused : found.changed;
      if (written !== settings && !cases.has(name)) cases.set(name, `${name} ${circumstances}`);
    }
    if (!isSeen) found.unseen.push(name);
  }
  return { changed: [...found.changed.values()], refused: [...found.refused.values()], unseen: found.unseen };
}

test.each(Object.keys(tables))('a printed default of %s gives the same settings as leaving it out', async (table) => {
  // The options that all clients share are compared once, in their own table.
  const defaults = statedDefaults((section) => section.table === (table === 'adminOptionTable' ? adminOptionTable : tables[table].rows));
  expect(await compare(table, defaults)).toEqual({ changed: [], refused: refused[table] ?? [], unseen: [] });
});

test.each([
  ['producerOptionTable', 'lingerMs', 'alone'],
  ['shareConsumerOptionTable', 'shareAcquireMode', 'alone'],
  ['runOptionTable', 'retries', 'with deadLetter, retryTopics'],
])('finds that %s must not print the default of %s', async (table, name, circumstances) => {
  const value = tables[table].rows[name].default;
  const stated = typeof value === 'string' ? `\`'${value}'\`` : String(value);
  expect((await compare(table, { [name]: stated })).changed).toEqual([`${name} ${circumstances}`]);
});

test('covers every table of client options', () => {
  const packages = join(import.meta.dirname, '../../packages');
  const sources = readdirSync(packages).flatMap((name) =>
    readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => readFileSync(join(packages, name, 'src', file), 'utf8')),
  );
  const declared = sources.flatMap((text) => Array.from(text.matchAll(/const (\w+): OptionTable</g), ([, name]) => name));
  // The scheduler's own options print no default, so there is nothing to compare.
  expect(Object.values(ownOptions(schedulerOptionTable)).filter((row) => 'default' in row)).toEqual([]);
  expect(new Set(declared)).toEqual(new Set([...Object.keys(tables), 'schedulerOptionTable']));
});

test('the registry client has the defaults that its tooltips print', () => {
  const stated = Object.entries(statedDefaults(({ types }) => types[0]!.name === 'SchemaRegistryOptions'));
  const printed = stated.flatMap(([name, text]) => (literalOf(text) === undefined ? [] : [[name, literalOf(text)]]));
  expect(printed).not.toEqual([]);
  expect(registrySettings({ urls: 'http://localhost:8081' })).toMatchObject(Object.fromEntries(printed));
});
