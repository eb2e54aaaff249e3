import { describe, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { tools } from '../src/tools/table.js';
import { fakeIo } from './fake-io.js';

describe('millrace', () => {
  test("accepts the names of Kafka's scripts", async () => {
    const io = fakeIo();
    expect(await runTool(['kafka-storage.sh', 'random-uuid'], io)).toBe(0);
    expect(io.printed()).toMatch(/^[\w-]{22}\n$/);
  });

  test.each(Object.keys(tools))('the help of %s names the command as it was typed', async (tool) => {
    for (const [name, command] of [
      [tool, `millrace ${tool}`],
      [`kafka-${tool}.sh`, `kafka-${tool}.sh`],
    ] as const) {
      const io = fakeIo();
      expect(await runTool([name, '--help'], io)).toBe(0);
      expect(io.printed()).toMatch(new RegExp(`^Usage: ${command} [[(<]`));
    }
  });

  test.each([
    [['toString'], 'There is no tool toString. `millrace --help` lists the tools.'],
    [['topic'], 'There is no tool topic. Did you mean topics? `millrace --help` lists the tools.'],
    [['help', 'tpoics'], 'There is no tool tpoics. Did you mean topics? `millrace --help` lists the tools.'],
    [['consumer'], expect.stringContaining('Did you mean console-consumer or')],
    [['kafka-server-start.sh'], expect.stringContaining('Did you mean the program millrace-broker?')],
    [['start', 'server.properties'], expect.stringContaining('with a properties file: millrace-broker server.properties')],
    [['storage', 'bogus'], 'millrace storage: expected info, format, version-mapping, feature-dependencies or random-uuid, got bogus'],
  ])('prints one line for %j and returns 1', async (args, message) => {
    const io = fakeIo();
    expect(await runTool(args, io)).toBe(1);
    expect(io.complaints).toEqual([message]);
  });

  test('start names the flag that npm has kept for itself', async () => {
    const io = fakeIo();
    const environment = { npm_lifecycle_event: 'start', npm_config_port: 'true' };
    expect(await runTool(['start', '9192'], { ...io, environment })).toBe(1);
    expect(io.complaints).toEqual([expect.stringMatching(/^npm did not pass on --port\. Put -- before the flags: .* --port <port>$/)]);
  });

  test('prints the help of a tool for `help <tool>`', async () => {
    const io = fakeIo();
    expect(await runTool(['help', 'topics'], io)).toBe(0);
    expect(io.printed()).toMatch(/^Usage: millrace topics /);
  });

  test('needs a valid file in KAFKA_OPTS, as with the Java agent', async () => {
    const io = fakeIo({ environment: { KAFKA_OPTS: '-javaagent:/path/to/jmx_exporter.jar=0:/missing.yaml' } });
    expect(await runTool(['storage', 'random-uuid'], io)).toBe(1);
    expect(io.complaints).toEqual([expect.stringMatching(/^KAFKA_OPTS: .*\/missing.yaml/)]);
  });

  test('prints errors in red and titles in bold, only on terminals that show colours', async () => {
    const io = fakeIo({ hasColours: true });
    await runTool(['bogus'], io);
    expect(io.complaints).toEqual(['\u001B[31mThere is no tool bogus. `millrace --help` lists the tools.\u001B[39m']);
    await runTool(['topics', '--help'], io);
    expect(io.printed()).toContain('\u001B[1mUsage:\u001B[22m');
    const plain = fakeIo();
    await runTool(['topics', '--help'], plain);
    expect(plain.printed()).not.toContain('\u001B');
  });
});
