/** The program millrace-connect as a process that tests kill and start again. It ends with its test. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Program } from '../processes/program.js';
import { watchLog } from '../settings/logged-errors.js';

type Properties = Readonly<Record<string, string | number | boolean>>;

export interface Killable {
  /** Sends kill -9, and starts the process again. */
  crash(): Promise<void>;
}

/** For the broker, so that groups do not wait long for a member that was killed. */
export const quickGroups: Readonly<Record<string, string>> = { 'group.min.session.timeout.ms': '1000' };

/** A directory that is removed after the test. */
export function testDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-connect-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

export function startKillable(command: string, args: readonly string[]): Killable {
  const start = (): ChildProcess => {
    const started = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    if (command === process.execPath) watchLog(started);
    started.stdout.resume();
    // The log goes through this process, which prints it only if the test fails.
    started.stderr.on('data', (bytes) => process.stderr.write(bytes));
    return started;
  };
  let child = start();
  const kill = async (): Promise<void> => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  };
  onTestFinished(kill);
  return { crash: () => kill().then(() => void (child = start())) };
}

/** Each of `files` becomes a properties file and an argument. */
export function startConnect(program: Program, ...files: readonly Properties[]): Killable {
  const directory = testDirectory();
  const paths = files.map((properties, index) => {
    const path = join(directory, `${index}.properties`);
    writeFileSync(
      path,
      Object.entries(properties).reduce((text, [name, value]) => `${text}${name}=${value}\n`, ''),
    );
    return path;
  });
  return startKillable(process.execPath, [program.path, ...paths]);
}
