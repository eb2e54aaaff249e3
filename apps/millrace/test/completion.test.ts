import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { allCompletions, completionTool } from '../src/tools/completion.js';
import { tools } from '../src/tools/table.js';
import { fakeIo } from './fake-io.js';

async function scriptFor(shell: string): Promise<string> {
  const io = fakeIo();
  expect(await completionTool.run([shell], io)).toBe(0);
  return io.printed();
}

/** Bash's completions for the last word. */
async function complete(...words: string[]): Promise<string[]> {
  const line = `COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length - 1}; _millrace; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const script = `${await scriptFor('bash')}\n${line}`;
  return execFileSync('bash', ['--norc', '-c', script], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] })
    .trim()
    .split('\n');
}

describe('millrace completion', () => {
  test('covers every tool and its flags', async () => {
    const all = await allCompletions(fakeIo());
    expect([...new Set(all.map(({ tool }) => tool))]).toEqual(Object.keys(tools));
    expect(all.find(({ tool }) => tool === 'topics')?.flags.map(({ name }) => name)).toContain('--under-min-isr-partitions');
    expect(all.filter(({ tool }) => tool === 'storage').map(({ action }) => action)).toContain('format');
  });

  test.skipIf(process.platform === 'win32').each([
    [
      ['millrace', 'consu'],
      ['consume', 'consumer-groups', 'consumer-perf-test'],
    ],
    [['millrace', 'topics', 'cr'], ['create']],
    [['kafka-topics.sh', 'cr'], ['']],
    [['millrace', 'groups', 'describe', '--mem'], ['--members']],
    [['millrace', 'produce', 'orders', '--hea'], ['--header']],
    [['millrace', 'profile', 'l'], ['list']],
    [['millrace', 'groups', 'reset', 'billing', '--to-e'], ['--to-earliest']],
    [['millrace', 'topics', 'alter', 'orders', '--del'], ['--delete-config']],
    [['millrace', 'topics', '--cr'], ['--create']],
    [['kafka-topics.sh', '--cr'], ['--create']],
    [['/opt/bin/kafka-storage.sh', 'format', '--sta'], ['--standalone']],
    [['millrace', 'schema', 'reg'], ['register']],
    [
      ['millrace', 'schema', 'register', '--type', ''],
      ['AVRO', 'JSON', 'PROTOBUF'],
    ],
    [['millrace', 'console-consumer', '--value-format', 'a'], ['avro']],
    [['millrace', 'topics', '--topic', '--cr'], ['']],
    [['millrace', 'topics', '--command-config', '/etc/host'], expect.arrayContaining(['/etc/hosts'])],
  ])('bash completes %j (needs bash)', async (words, offered) => expect(await complete(...words)).toEqual(offered));

  test('writes scripts for zsh and fish', async () => {
    const zsh = await scriptFor('zsh');
    expect(zsh).toMatch(/^#compdef millrace\n/);
    expect(zsh).toContain(`'--create:create a topic'`);
    const fish = await scriptFor('fish');
    expect(fish).toContain(`complete -c millrace -n '__fish_seen_subcommand_from topics' -l create -d 'create a topic'\n`);
    expect(fish).toContain(`-l type -x -a 'AVRO JSON PROTOBUF'`);
  });

  test.each([
    [[], 'completion: expected bash, zsh or fish'],
    [['tcsh'], 'expected bash, zsh or fish, got tcsh'],
  ])('refuses %j', async (args, message) => await expect(completionTool.run(args, fakeIo())).rejects.toThrow(message));
});
