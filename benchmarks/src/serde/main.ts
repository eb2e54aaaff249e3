/** `npm run bench -- serde`: compares the serializers with the libraries that they use, and typed topics with kafkajs. */
import { existsSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describeMachine, machineLine } from '../machine.js';
import { measure, serdeTable, type MeasureOptions } from './measure.js';
import { parseSerdeOptions, SERDE_USAGE, type SerdeBenchOptions } from './options.js';
import { subjects } from './subjects.js';
import { measureTopics, topicTable } from './topics.js';

function describe(part: string, { source, rounds, roundMs }: MeasureOptions): string {
  return `\n${part}: ${source ? 'sources' : 'built'}; ${rounds} rounds of ${roundMs} ms, in which the libraries run sequentially, each in its own process. Medians, lowest–highest in brackets.\n`;
}

async function run({ isQuick, rounds, hasCodecs, topicRows, json, ...given }: SerdeBenchOptions): Promise<void> {
  const source = given.source || !existsSync(fileURLToPath(new URL('../../../packages/serde/dist/index.js', import.meta.url)));
  const options = { source, roundMs: isQuick ? 100 : 400, rounds: rounds ?? (isQuick ? 5 : 11) };
  const topicOptions = { source, roundMs: isQuick ? 200 : 300, rounds: rounds ?? (isQuick ? 1 : 5) };
  const machine = describeMachine();
  console.log(`Machine: ${machineLine(machine)}`);
  const results = hasCodecs ? await measure(subjects, options) : [];
  if (hasCodecs) console.log(`${describe('Serializers', options)}\n${serdeTable(results)}`);
  const topics = topicRows.length > 0 ? await measureTopics(topicRows, topicOptions) : [];
  if (topics.length > 0) console.log(`${describe('Typed topics', topicOptions)}\n${topicTable(topics)}`);
  const report = { takenAt: new Date().toISOString(), machine, ...options, results, topics };
  if (json !== undefined) writeFileSync(json, `${JSON.stringify(report, null, 2)}\n`);
}

const options = parseSerdeOptions(process.argv.slice(2));
if (options.help) console.log(SERDE_USAGE);
else await run(options);
