/** Runs programs in the TopologyTestDriver of Apache Kafka, all in one JVM. It needs Java and the jars that `.ci/install` fetches. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Program, ProgramResult } from '../test/programs.js';

const jars = process.env['MILLRACE_KAFKA_STREAMS_JARS'] ?? join(import.meta.dirname, '../../../tests/.cache/kafka-streams');
const quickJvm = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

export interface ApacheDriver {
  /** Await one result before the next call. `keepsWindows`: with the stores of KeptWindows.java. */
  run(program: Program & { keepsWindows?: boolean }): Promise<ProgramResult>;
  close(): Promise<void>;
}

/** Null if the driver can run, otherwise what is missing. */
export function missingApache(): string | null {
  if (spawnSync('javac', ['-version']).status !== 0) return 'missing: java and javac';
  return existsSync(jars) ? null : 'missing: the jars of kafka-streams, which .ci/install fetches';
}

export function startApache(): ApacheDriver {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-streams-'));
  const classPath = `${directory}:${join(jars, '*')}`;
  const sources = ['ApacheResults.java', 'KeptWindows.java'].map((name) => join(import.meta.dirname, name));
  execFileSync('javac', [...quickJvm.map((flag) => `-J${flag}`), '-nowarn', '-cp', classPath, '-d', directory, ...sources], {
    stdio: 'inherit',
  });
  const java = spawn('java', [...quickJvm, `-Djava.io.tmpdir=${directory}`, '-cp', classPath, 'ApacheResults'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(java, 'exit');
  const lines = createInterface({ input: java.stdout })[Symbol.asyncIterator]();
  return {
    async run(program) {
      java.stdin.write(`${JSON.stringify(program)}\n`);
      const line = await lines.next();
      if (line.done === true) throw new Error(`Java has ended at the program '${program.name}'`);
      return JSON.parse(line.value) as ProgramResult;
    },
    async close() {
      java.stdin.end();
      await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
