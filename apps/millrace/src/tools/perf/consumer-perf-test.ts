/** `kafka-consumer-perf-test`. The columns that begin with `fetch` leave out the time of rebalances. */
import { wholeJavaPattern } from '@millrace/config/patterns';
import type { ToolIo } from '../../cli/io.js';
import { progressPace, shareText } from '../../cli/progress.js';
import { ToolError } from '../../cli/tool.js';
import { metricLines, MIB, withLoad, type Properties } from './load.js';
import type { ConsumerPerfFlags } from './perf-tools.js';

const POLL_TIMEOUT_MS = 100;
const COLUMNS =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec';

/** What was read since the start, up to a time. */
interface Totals {
  timeMs: number;
  records: number;
  bytes: number;
  rebalanceMs: number;
}

export function consumerPerfTest(flags: ConsumerPerfFlags & { numRecords: number }, properties: Properties, io: ToolIo): Promise<number> {
  const { numRecords, showDetailedStats, timeout } = flags;
  const timeText = dateFormat(flags.dateFormat);
  const topics = flags.topic ?? { pattern: wholeName(flags.include ?? '') };
  return withLoad(flags, { 'client.id': 'perf-consumer-client', ...properties }, io, async (load) => {
    const { clock, random } = load.platform;
    const start: Totals = { timeMs: clock.now(), records: 0, bytes: 0, rebalanceMs: 0 };
    const now = { ...start };
    let [reported, joinMs, receivedMs] = [start, start.timeMs, start.timeMs];
    const consumer = load.consumer(
      {
        'group.id': flags.group ?? `perf-consumer-${random.below(100_000)}`,
        'max.partition.fetch.bytes': String(flags.fetchSize),
        'auto.offset.reset': flags.fromLatest ? 'latest' : 'earliest',
        'check.crcs': 'false',
      },
      { onRevoked: () => void (joinMs = clock.now()), onAssigned: () => void (now.rebalanceMs += clock.now() - joinMs) },
    );
    if (!flags.hideHeader) load.io.out(`${showDetailedStats ? 'time, threadId' : 'start.time, end.time'}, ${COLUMNS}`);
    consumer.subscribe(topics);
    const isDue = progressPace(io);
    while (now.records < numRecords && now.timeMs - receivedMs <= timeout && !load.signal.aborted) {
      const records = await consumer.poll({ timeoutMs: POLL_TIMEOUT_MS });
      for (const { key, value } of records) now.bytes += (key?.length ?? 0) + (value?.length ?? 0);
      consumer.processed(records);
      now.records += records.count;
      now.timeMs = clock.now();
      if (!showDetailedStats && isDue()) io.progress(`Read ${shareText(Math.min(now.records, numRecords), numRecords, 'records')}`);
      if (records.isEmpty) continue;
      receivedMs = now.timeMs;
      if (!showDetailedStats || now.timeMs - reported.timeMs < flags.reportingInterval) continue;
      load.io.out(`${timeText(now.timeMs)}, 0, ${figures(reported, now)}`);
      reported = { ...now };
    }
    if (now.records < numRecords && !load.signal.aborted)
      load.io.out(
        `WARNING: Exiting before consuming the expected number of records: timeout (${timeout} ms) exceeded. You can use the --timeout option to increase the timeout.`,
      );
    if (!showDetailedStats) load.io.out(`${timeText(start.timeMs)}, ${timeText(now.timeMs)}, ${figures(start, now)}`);
    if (flags.printMetrics) for (const line of metricLines(load)) load.io.out(line);
    return 0;
  });
}

/** The amounts count from the start, the rates and times from `from`. */
function figures(from: Totals, to: Totals): string {
  const [megabytes, records] = [(to.bytes - from.bytes) / MIB, to.records - from.records];
  const [elapsedMs, rebalanceMs] = [to.timeMs - from.timeMs, to.rebalanceMs - from.rebalanceMs];
  const fetchMs = elapsedMs - rebalanceMs;
  const rate = (amount: number, ms: number): string => (ms <= 0 ? 0 : (1000 * amount) / ms).toFixed(4);
  const overall = [(to.bytes / MIB).toFixed(4), rate(megabytes, elapsedMs), to.records, rate(records, elapsedMs)];
  return [...overall, rebalanceMs, fetchMs, rate(megabytes, fetchMs), rate(records, fetchMs)].join(', ');
}

function wholeName(pattern: string): RegExp {
  try {
    return wholeJavaPattern(pattern);
  } catch (error) {
    throw new ToolError(`--include ${pattern}: expected a regular expression: ${(error as Error).message}`);
  }
}

const dateParts: Readonly<Record<string, (date: Date) => number>> = {
  y: (date) => date.getFullYear(),
  M: (date) => date.getMonth() + 1,
  d: (date) => date.getDate(),
  H: (date) => date.getHours(),
  m: (date) => date.getMinutes(),
  s: (date) => date.getSeconds(),
  S: (date) => date.getMilliseconds(),
};

/** The numeric part of Java's SimpleDateFormat, in the time zone of this machine. @throws ToolError for other letters */
export function dateFormat(format: string): (ms: number) => string {
  const text = (ms: number): string =>
    format.replaceAll(/'([^']*)'|([a-zA-Z])\2*/g, (letters, quoted?: string, letter: string = '') => {
      const date = new Date(ms);
      if (quoted !== undefined) return quoted || "'";
      if (letter === 'Z') return /GMT([+-]\d{4})/.exec(date.toString())![1]!;
      const part = dateParts[letter];
      if (part === undefined || letters.startsWith('MMM'))
        throw new ToolError(`--date-format ${format}: ${letters} is not supported. Use y, M, d, H, m, s, S, Z and text in 'quotes'.`);
      return String(letters === 'yy' ? part(date) % 100 : part(date)).padStart(letters.length, '0');
    });
  text(0);
  return text;
}
