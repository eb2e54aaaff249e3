/** The command line of `npm run bench -- serde`. */
import { parseArgs } from 'node:util';
import { shapes, type Shape } from './shapes.js';
import { formats, type Format } from './topic-libraries.js';
import type { TopicRound } from './topic-process.js';

export interface TopicRow {
  readonly format: Format;
  readonly shape: Shape;
  readonly work: TopicRound['work'];
}

export interface SerdeBenchOptions {
  readonly help: boolean;
  readonly json: string | undefined;
  readonly source: boolean;
  readonly isQuick: boolean;
  readonly rounds: number | undefined;
  readonly hasCodecs: boolean;
  readonly topicRows: readonly TopicRow[];
}

export const SERDE_USAGE = `npm run bench -- serde [options]

  --only PART     only 'codecs' (the serializers alone) or 'topics' (from send to the handler, compared with kafkajs)
  --job TEXT      only the topics whose name contains this text, such as 'zod', 'order' or 'single'; can be repeated
  --rounds N      how often each row is measured
  --quick         short rounds, and only the topics with orders
  --json FILE     write the results as JSON too
  --source        run from sources even if the packages are built
  --help          this text
`;

const flags = {
  only: { type: 'string' },
  job: { type: 'string', multiple: true },
  rounds: { type: 'string' },
  quick: { type: 'boolean', default: false },
  json: { type: 'string' },
  source: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;

const allRows: readonly TopicRow[] = [
  ...formats.flatMap((format) => (Object.keys(shapes) as Shape[]).map((shape) => ({ format, shape, work: 'bulk' as const }))),
  ...formats.map((format) => ({ format, shape: 'order' as const, work: 'single' as const })),
];

export function rowName({ format, shape, work }: TopicRow): string {
  return `${format}, ${shape}, ${work}`;
}

export function parseSerdeOptions(args: readonly string[]): SerdeBenchOptions {
  const { only, job, rounds, quick, json, source, help } = parseArgs({ args: [...args], options: flags }).values;
  if (only !== undefined && only !== 'codecs' && only !== 'topics') throw new RangeError(`--only ${only}: expected codecs or topics`);
  if (only === 'codecs' && job !== undefined) throw new TypeError('--job selects topics, which --only codecs leaves out');
  if (rounds !== undefined && !/^[1-9]\d{0,3}$/.test(rounds)) throw new RangeError(`--rounds ${rounds}: expected a whole number from 1`);
  const texts = job ?? [quick ? 'order, bulk' : ''];
  const unknown = texts.find((text) => !allRows.some((row) => rowName(row).includes(text)));
  if (unknown !== undefined) throw new RangeError(`--job ${unknown}: no topic has this text in its name`);
  return {
    help,
    json,
    source,
    isQuick: quick,
    rounds: rounds === undefined ? undefined : Number(rounds),
    hasCodecs: only !== 'topics' && job === undefined,
    topicRows: only === 'codecs' ? [] : allRows.filter((row) => texts.some((text) => rowName(row).includes(text))),
  };
}
