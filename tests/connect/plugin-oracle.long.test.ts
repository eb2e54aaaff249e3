/**
 * Random records and configurations go through each transformation, predicate and converter, here and in the classes of Apache Kafka and
 * Debezium. MILLRACE_SEEDS sets the number of cases for each plugin.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ConfigError, DataError } from '@millrace/connect';
import { Plugins } from '@millrace/connect/internal';
import { beforeAll, describe, expect, test } from 'vitest';
import { javaDebezium, quickJvm, titled } from '../compatibility/foreign-programs.js';
import { apacheCases } from './plugin-oracle/apache-cases.js';
import { debeziumCases } from './plugin-oracle/debezium-cases.js';
import { deliberate } from './plugin-oracle/deliberate.js';
import { RandomData } from './plugin-oracle/random-data.js';
import { comparable, dataWire, differences, recordWire } from './plugin-oracle/wire.js';
import { caseCount } from '../settings/seeds.js';

const SEEDS = caseCount({ short: 300, full: 3_000 });
const { classPath, missing } = javaDebezium();
const { transformations, predicates, converters } = new Plugins();
// Debezium has dropped the first of these, and the others have tests of their own.
const plugins = [...transformations.all, ...predicates.all, ...converters.all].filter(
  ({ name }) => !/\.(?:UnwrapFromEnvelope|BinaryDataConverter|ExtractTopic\$\w+)$/.test(name),
);
const base64 = (bytes) => bytes && Buffer.from(bytes).toString('base64');

function casesOf({ name: plugin }) {
  const name = /(\w+)(?:\$\w+)?$/.exec(plugin)![1]!;
  const make = { ...apacheCases, ...debeziumCases }[name];
  return Array.from({ length: SEEDS }, (_, index) => {
    const seed = plugin.endsWith('$Key') ? -1 - index : index;
    return { plugin, name, seed, config: {}, ...make(new RandomData(seed), plugin) };
  });
}

function wireOf({ plugin, config, record, data, bytes }) {
  return { plugin, config, record: record && recordWire(record), data: data && dataWire(data), bytes: base64(bytes) };
}

async function runInJava(cases) {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-plugins-'));
  const [input, output] = [join(directory, 'cases.json'), join(directory, 'results.json')];
  try {
    writeFileSync(input, JSON.stringify(cases.map(wireOf)));
    const machine = [...quickJvm, '-Duser.timezone=UTC', '-Duser.language=en', '-Duser.country=US', '-Dlog4j2.level=OFF'];
    const program = join(import.meta.dirname, 'plugin-oracle/PluginOracle.java');
    await promisify(execFile)('java', [...machine, '-cp', classPath, program, input, output]);
    return JSON.parse(readFileSync(output, 'utf8'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Any other error than a ConfigError at the start or a DataError for the record fails the test. */
function runHere(plugin, { config, record, data, bytes }) {
  let made;
  try {
    // This is Java's default, and the only behaviour of its Flatten.
    const name = 'replace.null.with.default';
    const nulls = (config[name] === undefined || plugin.name.includes('Flatten')) && { [name]: 'true' };
    // Java's converter always rounds a number without a schema.
    const rounding = 'rounding.enabled' in plugin.options && { 'rounding.enabled': 'true' };
    made = plugin.create({ ...config, ...nulls, ...rounding, 'converter.type': 'key' }, { clock: Date });
    if (data !== undefined) return { bytes: base64(made.toBytes(data.schema, data.value, 't')) };
    if (bytes !== undefined) return { data: dataWire(made.fromBytes(bytes, 't')) };
    const result = made(record);
    return typeof result === 'boolean' ? { matches: result } : { record: result && recordWire(result) };
  } catch (error) {
    if (!(error instanceof (made === undefined ? ConfigError : DataError))) throw error;
    return { [made === undefined ? 'refused' : 'failed']: error.message };
  }
}

const errorOf = (result) => result.refused ?? result.failed;

function compare(ours, java) {
  if (errorOf(ours) === undefined && errorOf(java) === undefined) return differences(comparable(ours), comparable(java));
  // What Java refuses at the start must not wait for a record here.
  if (ours.refused === undefined ? ours.failed && java.failed : errorOf(java)) return [];
  return [{ path: 'error', ours: errorOf(ours) ?? '', java: errorOf(java) ?? '' }];
}

describe.skipIf(missing !== null)(titled('the plugins of Apache Kafka and Debezium', missing), () => {
  let cases;
  beforeAll(async () => {
    const inputs = plugins.flatMap(casesOf);
    cases = (await runInJava(inputs)).map((result, index) => ({ ...inputs[index], result }));
  }, 600_000);

  test.each(plugins.map((plugin) => [plugin.name, plugin]))('%s gives the same results here', (name, plugin) => {
    const compared = cases.filter((one) => one.plugin === name).map((one) => ({ one, found: compare(runHere(plugin, one), one.result) }));
    const unexplained = compared.flatMap(({ one, found }) =>
      found
        .filter((difference) => !Object.values(deliberate).some((explains) => explains({ ...one, ...difference })))
        .map((difference) => ({ seed: one.seed, config: one.config, ...difference })),
    );
    expect(unexplained.slice(0, 5)).toEqual([]);
    // Errors on both sides and deliberate differences prove little.
    expect(compared.filter(({ one, found }) => found.length === 0 && errorOf(one.result) === undefined).length).toBeGreaterThan(SEEDS / 3);
  });

  test('the manual lists each deliberate difference', () => {
    const manual = readFileSync(new URL('../../docs/reference/connectors.md', import.meta.url), 'utf8');
    expect(Object.keys(deliberate).filter((title) => !manual.includes(`**${title}.**`))).toEqual([]);
  });
});
