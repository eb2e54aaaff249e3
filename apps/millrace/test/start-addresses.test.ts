import { startBroker } from '@millrace/broker';
import { expect, onTestFinished, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { registerCommands } from '../src/tools/start-commands.js';
import { clusterGreeting, greeting } from '../src/tools/start.js';
import { fakeIo } from './fake-io.js';

const commandsIn = (lines: string[]) => lines.flatMap((line) => /npx millrace (.*)/.exec(line)?.[1] ?? []);

async function paste(command: string, environment: Record<string, string>) {
  const io = fakeIo({ environment, input: ['hello\n'] });
  const code = await runTool(command.split(' '), io);
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

test('suggests the short commands, and names even the default address', () => {
  expect(commandsIn(greeting('127.0.0.1:9092', []))).toEqual([
    'topics create greetings --bootstrap-server 127.0.0.1:9092',
    'produce greetings --bootstrap-server 127.0.0.1:9092',
    'consume greetings --from-beginning --bootstrap-server 127.0.0.1:9092',
  ]);
  expect(commandsIn(clusterGreeting('127.0.0.1:9092,127.0.0.1:9093', ['a', 'b']))).toEqual([
    'topics create greetings --partitions 3 --bootstrap-server 127.0.0.1:9092',
    'topics describe greetings --bootstrap-server 127.0.0.1:9092',
  ]);
});

test('a suggestion reaches the started broker or is refused, whatever cluster the terminal has chosen', async () => {
  const started = await startBroker({ logLevel: 'silent', properties: { 'offsets.topic.num.partitions': 1 } });
  onTestFinished(() => started.stop());
  const other = await startBroker({ logLevel: 'silent' });
  onTestFinished(() => other.stop());
  const commands = commandsIn(greeting(started.bootstrapServers, []));
  for (const command of [...commands, ...commandsIn(clusterGreeting(started.bootstrapServers, ['a']))]) {
    const refused = await paste(command, { MILLRACE_PROFILE: 'prod' });
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('prod cannot be used together with --bootstrap-server') });
  }
  const [create, produce, consume] = commands;
  const elsewhere = { MILLRACE_BOOTSTRAP_SERVERS: other.bootstrapServers };
  expect(await paste(create, elsewhere)).toMatchObject({ code: 0, out: 'Created topic greetings.\n' });
  expect(await paste(produce, elsewhere)).toMatchObject({ code: 0 });
  expect(await paste(`${consume} --exit-at-end`, elsewhere)).toMatchObject({ code: 0, out: 'hello\n' });
  const listed = await paste('topics list', elsewhere);
  expect(listed.code).toBe(0);
  expect(listed.out).not.toContain('greetings');
});

test('quotes an IPv6 address in commands, because zsh takes its brackets for a pattern', () => {
  expect(greeting('[::1]:9092', [])[1]).toMatch(/--bootstrap-server ['"]\[::1\]:9092['"]$/);
  expect(registerCommands('http://[::1]:8081', 'linux')[0]).toContain(" 'http://[::1]:8081/subjects/greetings-value/versions'");
});
