/** Writes and reads one typed topic with one library, in a process of its own, and measures a round for each message of its parent. */
import { deepEqual } from 'node:assert';
import { spreadOf } from '../percentiles.js';
import { shapes, valuesOf, type Shape } from './shapes.js';
import { topicLibraries, type TopicLibrary, type TopicPlace, type TypedRecord } from './topic-libraries.js';

export interface TopicJob extends TopicPlace {
  readonly library: TopicLibrary;
  readonly shape: Shape;
}

export interface TopicRound {
  /** `bulk` sends large calls concurrently. `single` sends a record when the handler has got the previous one. */
  readonly work: 'bulk' | 'single';
  readonly forMs: number;
}

export type TopicFigures = Record<'perSecond' | 'cpuMicroseconds' | 'medianMs', number>;

const DIFFERENT_VALUES = 100;
const CALLERS = 5;
const MAX_CALL_RECORDS = 1_000;
const MAX_CALL_CHARACTERS = 500_000;
const STALL_MS = 10_000;

const job = JSON.parse(process.argv[2]!) as TopicJob;
const values = valuesOf(job.shape, DIFFERENT_VALUES, job.format !== 'zod');
const callRecords = Math.min(MAX_CALL_RECORDS, Math.floor((MAX_CALL_CHARACTERS * values.length) / JSON.stringify(values).length));
let expected: unknown[] | null = valuesOf(job.shape, DIFFERENT_VALUES, true);
let sent = 0;
let handled = 0;
let onAllHandled = (): void => {};

function handler(key: string, value: unknown): void {
  // The comparison is loose, because avsc returns instances of classes.
  if (expected !== null) deepEqual(value, expected[Number(key.slice('user-'.length))]);
  if (++handled === sent) onAllHandled();
}

function allHandled(): Promise<void> {
  return handled === sent ? Promise.resolve() : new Promise((resolve) => (onAllHandled = resolve));
}

/** Both libraries retry a record that fails, so the benchmark would otherwise wait forever. */
function exitIfStalled(): void {
  let before = -1;
  setInterval(() => {
    if (handled === before && handled !== sent)
      throw new Error(`${job.library} has handled ${handled} of ${sent} records, and makes no progress`);
    before = handled;
  }, STALL_MS);
}

function newRecords(length: number): TypedRecord[] {
  return Array.from({ length }, () => ({ key: `user-${sent}`, value: values[sent++ % values.length] }));
}

async function measure({ work, forMs }: TopicRound): Promise<TopicFigures> {
  const before = sent;
  const usage = process.cpuUsage();
  const startMs = performance.now();
  const callsMs: number[] = [];
  const call = async (): Promise<void> => {
    for (let calledMs = startMs; calledMs < startMs + forMs; calledMs = performance.now()) {
      const sending = send(newRecords(work === 'bulk' ? callRecords : 1));
      await (work === 'bulk' ? sending : allHandled());
      callsMs.push(performance.now() - calledMs);
      await sending;
    }
  };
  await Promise.all(Array.from({ length: work === 'bulk' ? CALLERS : 1 }, call));
  await allHandled();
  const { user, system } = process.cpuUsage(usage);
  const records = sent - before;
  return {
    perSecond: (records * 1_000) / (performance.now() - startMs),
    cpuMicroseconds: (user + system) / records,
    medianMs: spreadOf(callsMs).median,
  };
}

process.once('disconnect', () => process.exit(0));
exitIfStalled();
const send = await topicLibraries[job.library](job, shapes[job.shape], handler);
// Each value is compared once, before anything is measured.
while (sent < values.length) await send(newRecords(Math.min(callRecords, values.length - sent)));
await allHandled();
expected = null;
process.on('message', (round: TopicRound) => void measure(round).then((figures) => process.send!(figures)));
process.send!('ready');
