/** Times typed topics from `send` to the handler, through a broker and a registry, with our clients and with kafkajs. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { addressText } from '@millrace/text/address';
import type { Address } from '../arguments.js';
import { compiledProgram } from '../clients/packed-project.js';
import { withTopic } from '../clients/services.js';
import { ChildModule } from '../load/child-process.js';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { inTurns } from '../macro/target.js';
import { ratioWithRange, type Spread } from '../percentiles.js';
import { registryCommand, startRegistry } from '../registry/registry-process.js';
import { formatCount, formatNumber, formatTable } from '../table.js';
import { workDirectory } from '../work-directory.js';
import type { MeasureOptions } from './measure.js';
import { rowName, type TopicRow } from './options.js';
import { valuesOf } from './shapes.js';
import type { TopicLibrary } from './topic-libraries.js';
import type { TopicFigures, TopicJob, TopicRound } from './topic-process.js';

type Spreads = Record<keyof TopicFigures, Spread>;

export interface TopicResult extends TopicRow {
  readonly ours: Spreads;
  readonly theirs: Spreads;
}

/** The warm-up of each process lasts as long as this many rounds. */
const WARM_UP = 2;
const SIZED_VALUES = 100;

export async function measureTopics(rows: readonly TopicRow[], options: MeasureOptions): Promise<TopicResult[]> {
  const file = join(import.meta.dirname, 'topic-process.ts');
  const program = options.source ? file : compiledProgram(file, join(import.meta.dirname, '../../node_modules/.cache/topic.mjs'));
  const directory = workDirectory(null);
  const broker = await startMillrace(brokerCommand(options.source), directory, ['group.initial.rebalance.delay.ms=0']);
  try {
    const registry = await startRegistry(registryCommand(options.source), broker.address, directory);
    try {
      const results: TopicResult[] = [];
      for (const row of rows) {
        const result = await compare(row, { program, broker: broker.address, registry: registry.url }, options);
        console.error(cellsOf(result).join('  '));
        results.push(result);
      }
      return results;
    } finally {
      await registry.stop();
    }
  } finally {
    await broker.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

interface Setup {
  readonly program: string;
  readonly broker: Address;
  readonly registry: string;
}

function compare(row: TopicRow, { program, broker, registry }: Setup, { rounds, roundMs }: MeasureOptions): Promise<TopicResult> {
  const { format, shape, work } = row;
  const targets: { name: TopicLibrary; child: ChildModule }[] = [];
  const run = async (child: ChildModule, forMs: number): Promise<TopicFigures> =>
    (await child.request({ work, forMs } satisfies TopicRound)) as TopicFigures;

  async function start(library: TopicLibrary, topic: string, subject: string): Promise<void> {
    const job: TopicJob = { library, format, shape, broker: addressText(broker), registry, topic, subject };
    const child = new ChildModule(program, [JSON.stringify(job)]);
    targets.push({ name: library, child });
    await child.request();
    await run(child, WARM_UP * roundMs);
  }

  async function measure(ourTopic: string, theirTopic: string): Promise<TopicResult> {
    try {
      await start('@millrace', ourTopic, `${ourTopic}-value`);
      await start('kafkajs', theirTopic, `${ourTopic}-value`);
      const [ours, theirs] = (await inTurns(targets, rounds, ({ child }) => run(child, roundMs))).map((outcome) => {
        if ('failed' in outcome) throw new Error(`${rowName(row)}: ${outcome.failed}`);
        return outcome.values as Spreads;
      });
      return { ...row, ours: ours!, theirs: theirs! };
    } finally {
      await Promise.all(targets.map(({ child }) => child.stop()));
    }
  }

  return withTopic(broker, (ourTopic) => withTopic(broker, (theirTopic) => measure(ourTopic, theirTopic)));
}

/** A speedup is above 1 if `@millrace` is better. */
export function topicTable(results: readonly TopicResult[]): string {
  const header = ['from send to the handler', 'bytes as JSON', '@millrace', 'kafkajs', 'speedup', 'µs of CPU', 'kafkajs', 'speedup'];
  return formatTable(header, results.map(cellsOf));
}

function cellsOf({ format, shape, work, ours, theirs }: TopicResult): string[] {
  const cells = (figure: keyof TopicFigures): string[] => {
    const [dividend, divisor] = figure === 'perSecond' ? [ours, theirs] : [theirs, ours];
    const speedup = ratioWithRange(dividend[figure].byRound!, divisor[figure].byRound!);
    return [formatNumber(ours[figure].median), formatNumber(theirs[figure].median), speedup];
  };
  const bytes = Buffer.byteLength(JSON.stringify(valuesOf(shape, SIZED_VALUES, true))) / SIZED_VALUES;
  const name = `${format}, ${shape}, ${work === 'bulk' ? 'records per second' : 'ms for one record'}`;
  return [name, formatCount(bytes), ...cells(work === 'bulk' ? 'perSecond' : 'medianMs'), ...cells('cpuMicroseconds')];
}
