/** From the arguments of the process to an exit code. */
import { editDistance } from '@millrace/text/edit-distance';
import type { ToolIo } from './cli/io.js';
import { oneLine } from './cli/one-line.js';
import { styled } from './cli/output.js';
import { withPrintableLines } from './cli/printable.js';
import { isKafkaScript, ToolError, VERSION_TEXT } from './cli/tool.js';
import { tools } from './tools/table.js';

export async function runTool(args: readonly string[], terminal: ToolIo): Promise<number> {
  const io = withPrintableLines(terminal);
  const [name, ...rest] = args;
  if (name === 'help' && rest[0]?.startsWith('-') === false) return runTool([...rest, '--help'], terminal);
  if (name === undefined || name === '--help' || name === '-h' || name === 'help') {
    io.out(overview(io));
    return name === undefined ? 1 : 0;
  }
  if (name === '--version') {
    io.out(VERSION_TEXT);
    return 0;
  }
  const printError = (text: string): void => io.err(styled(io.hasColours.err, 'red', text));
  // Kafka's own names work too: kafka-topics, kafka-topics.sh.
  const ourName = name.replace(/^kafka-/, '').replace(/\.sh$/, '');
  const entry = Object.hasOwn(tools, ourName) ? tools[ourName] : undefined;
  if (entry === undefined) {
    printError(`There is no tool ${name}. ${suggestion(ourName)}\`millrace --help\` lists the tools.`);
    return 1;
  }
  try {
    const metrics = await serveMetrics(io);
    try {
      const command = isKafkaScript(name) ? name : `${io.command} ${name}`;
      return await (await entry.load()).run(rest, { ...(entry.printsRecords === true ? terminal : io), command });
    } finally {
      await metrics?.close();
    }
  } catch (error) {
    if (error instanceof ToolError && error.exitCode === 0) return 0;
    printError(oneLine(error));
    return error instanceof ToolError ? error.exitCode : 1;
  }
}

/** Programs of their own, which Kafka has among its scripts. */
const otherPrograms: readonly (readonly [RegExp, string])[] = [
  [/^(server(-start)?|broker)$/, 'millrace-broker'],
  [/^connect(-|$)/, 'millrace-connect'],
  [/^(schema-)?registry(-start)?$/, 'millrace-schema-registry'],
];

function suggestion(name: string): string {
  if (name.startsWith('-')) return 'Put flags after the name of the tool. ';
  const program = otherPrograms.find(([pattern]) => pattern.test(name))?.[1];
  if (program !== undefined) return `Did you mean the program ${program}? `;
  const typed = name.toLowerCase();
  const names = Object.keys(tools);
  const close = names.filter((tool) => editDistance(typed, tool) <= (typed.length > 5 ? 2 : 1));
  const found = [...new Set([...names.filter((tool) => typed.length > 2 && tool.includes(typed)), ...close])];
  return found.length === 0 ? '' : `Did you mean ${found.slice(0, 3).join(' or ')}? `;
}

/** Does what the Java agent of the Prometheus JMX exporter does for Kafka's tools, if `KAFKA_OPTS` has it. */
async function serveMetrics({ environment }: ToolIo): Promise<{ close(): Promise<void> } | null> {
  if (environment['KAFKA_OPTS']?.includes('-javaagent:') !== true) return null;
  const { startJavaAgent } = await import('@millrace/metrics');
  const { nodePlatform, shareMetrics } = await import('@millrace/platform');
  return startJavaAgent(environment, { ...nodePlatform(), metrics: shareMetrics() });
}

const shortCommands = [
  ['topics create|describe|alter|delete NAME', 'work with a topic; `topics list` lists them'],
  ['produce TOPIC', 'send lines of standard input, with --key, --key-separator and --header'],
  ['consume TOPIC', "print new records, or all with --from-beginning; -f '%k %s\\n' adds keys"],
  ['groups describe|reset|delete NAME', 'show the lag of a group, reset or delete it; `groups list` lists them'],
  ['profile create|show|update|delete NAME', 'save a cluster for --profile; `profile list` lists them'],
] as const;

function overview(io: ToolIo): string {
  const width = Math.max(...Object.keys(tools).map((name) => name.length)) + 2;
  const rows = Object.entries(tools).map(([name, { summary }]) => `  ${name.padEnd(width)}${summary}`);
  return [
    `${styled(io.hasColours.out, 'bold', 'Usage:')} millrace <tool> [options]`,
    '',
    ...shortCommands.map(([usage, summary]) => `  ${usage.padEnd(42)}${summary}`),
    '',
    styled(io.hasColours.out, 'bold', 'All tools:'),
    ...rows,
    '',
    'Each tool takes the flags of its Kafka counterpart: `topics` those of kafka-topics. `millrace <tool> --help` lists them.',
    'Tools connect to 127.0.0.1:9092, or to MILLRACE_BOOTSTRAP_SERVERS, unless --bootstrap-server, --profile or MILLRACE_PROFILE is given.',
  ].join('\n');
}
