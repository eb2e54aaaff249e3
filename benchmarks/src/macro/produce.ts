/** Produce in a closed loop, for all combinations of size, acks and number of connections, and with each codec. */
import type { CodecName } from '@millrace/protocol';
import { LIMIT_TOPIC } from '../limits/limit-topic.js';
import { loadKey } from '../limits/measure-limits.js';
import { NullBroker } from '../limits/null-broker.js';
import { IN_FLIGHT, KIB, type Producers, produceSizes, sizeName } from '../profile.js';
import { lowestLimit, row, type Limit, type Row } from '../rows.js';
import { beforeWrites, type Bench, connectionsName, onNewTopic, ratesOf } from './bench.js';
import { inTurns, type Target } from './target.js';

const MEGABYTE = 1e6;

/** In a comparison a broker that only writes takes turns with the others: what the page cache accepts changes from second to second. */
export async function measureProduce(bench: Bench): Promise<Row[]> {
  const nullBroker = bench.targets.length > 1 ? await NullBroker.start(bench.directory, bench.warmsPages ? 0 : undefined) : null;
  const writer = nullBroker && { name: 'only writing', address: { host: '127.0.0.1', port: nullBroker.ports.writingPort }, pid: null };
  const rows: Row[] = [];
  try {
    for (const producers of bench.profile.producers) {
      for (const requestBytes of produceSizes) {
        for (const acks of bench.profile.ackModes) rows.push(...(await measureLoad(bench, { ...producers, requestBytes, acks }, writer)));
      }
    }
  } finally {
    await nullBroker?.stop();
  }
  for (const codec of bench.profile.codecs) rows.push(await measureCompressed(bench, codec));
  return rows;
}

/** A broker decompresses each batch to check its records. */
async function measureCompressed(bench: Bench, codec: CodecName): Promise<Row> {
  const { warmupMs, durationMs, rounds } = bench.profile;
  const load = { connections: 4, partitions: 1, requestBytes: 16 * KIB, codec, acks: 1, inFlight: IN_FLIGHT, warmupMs, durationMs };
  const name = `produce ${sizeName(load.requestBytes)} of JSON with ${codec}, acks 1, ${connectionsName(load.connections)}`;
  bench.progress(name);
  const outcomes = await inTurns(bench.targets, rounds, (target) =>
    onNewTopic(target, 1, async (topic) => ratesOf(await bench.generator.run({ kind: 'produce', ...load, ...target.address, topic }))),
  );
  return row('produce', name, 'req/s', null, outcomes, 'requests');
}

async function measureLoad(bench: Bench, load: Producers & { requestBytes: number; acks: number }, writer: Target | null): Promise<Row[]> {
  const { targets, generator, profile } = bench;
  const { warmupMs, durationMs, rounds } = profile;
  const { connections, partitions, requestBytes, acks } = load;
  const where = `${connectionsName(connections)}${partitions > 1 ? `, ${partitions} partitions` : ''}`;
  const name = `produce ${sizeName(requestBytes)}, acks ${acks === -1 ? 'all' : acks}, ${where}`;
  bench.progress(name);
  const job = { kind: 'produce', connections, requestBytes, acks, inFlight: IN_FLIGHT, warmupMs, durationMs } as const;
  const measure = async ({ address }: Target, topic: string): Promise<Record<string, number>> => {
    beforeWrites(bench, requestBytes);
    return ratesOf(await generator.run({ ...job, ...(partitions === 1 && { partitions }), ...address, topic }));
  };
  const outcomes = await inTurns(writer === null ? targets : [...targets, writer], rounds, (target) =>
    target === writer ? measure(target, LIMIT_TOPIC) : onNewTopic(target, partitions, (topic) => measure(target, topic)),
  );
  const [written] = outcomes.splice(targets.length);
  const limit =
    written !== undefined && 'values' in written
      ? { name: writer!.name, value: written.values['megabytes']!.median }
      : produceLimit(bench, requestBytes, connections);
  const rows = [row('produce', name, 'MB/s', limit, outcomes, 'megabytes')];
  if (requestBytes !== KIB) return rows;
  return [...rows, row('produce', name, 'req/s', { ...limit, value: (limit.value * MEGABYTE) / requestBytes }, outcomes, 'requests')];
}

/** Every byte crosses the loopback, is checked and is written. The slowest of the three is the limit. */
function produceLimit({ limits }: Bench, requestBytes: number, connections: number): Limit {
  return lowestLimit([
    { name: 'loopback', value: limits.nullProduce[loadKey(requestBytes, connections)]! / MEGABYTE },
    { name: 'write', value: limits.write[requestBytes]! / MEGABYTE },
    { name: 'CRC-32C', value: limits.checksum[requestBytes]! / MEGABYTE },
  ]);
}
