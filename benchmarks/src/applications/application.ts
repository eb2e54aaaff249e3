/** An application in a process of its own, which stays warm from one job to the next. It reads a job from each line of its input. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Codec } from '../arguments.js';

export const RECORD_BYTES = 1024;
/** This frees the disks of the user's cluster if the benchmark is killed before it can delete its topic. */
export const RETENTION_MS: number = 60 * 60_000;

/** Like events in JSON, this compresses to about a third. */
export function eventText(length: number): string {
  const digits = (): number => Math.floor(Math.random() * 1e6);
  let text = '';
  while (text.length < length) text += `{"customer":${digits()},"article":"a-${digits()}","state":"paid"},`;
  return text.slice(0, length);
}

export interface Job {
  readonly broker: string;
  readonly topic: string;
  readonly codec: Codec;
  /** A PEM file with the trusted certificates; empty without TLS. */
  readonly truststore: string;
  readonly producers: number;
  readonly consumers: number;
  /** Records a second of all producers together; 0 for as many as possible. */
  readonly rate: number;
  readonly warmupMs: number;
  readonly durationMs: number;
  /** The records that the topic has already. A job without producers lasts until it has read them. */
  readonly backlog: number;
  /** The producers wait while more acknowledged records are unread, so that retention cannot delete those. */
  readonly maxUnread: number;
}

export interface JobResult {
  /** Of the measured time: those that were acknowledged or those that were read, whichever are fewer. */
  readonly records: number;
  readonly elapsedMs: number;
  /** Of the whole job. */
  readonly acknowledged: number;
  /** Milliseconds until a record was read, from the time when it was due, or at peak throughput from the call that sent it. */
  readonly p50: number;
  readonly p99: number;
}

export interface Application {
  readonly name: string;
  /** Calls `onEdge` when the measured time begins and when it ends. @throws if a record is refused or never read */
  run(job: Job, onEdge: () => void): Promise<JobResult>;
  stop(): void;
}

export function javaApplication(jars: string): Application {
  const file = join(import.meta.dirname, 'JavaApplication.java');
  return start("Java's client", 'java', ['-Xms1g', '-Xmx2g', '-XX:+UseParallelGC', '-cp', join(jars, '*'), file]);
}

/** Builds the program in `directory`. The first build downloads franz-go. */
export function goApplication(directory: string): Application {
  const program = join(directory, 'go-application');
  execFileSync('go', ['build', '-buildvcs=false', '-o', program, '.'], {
    cwd: join(import.meta.dirname, 'go'),
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return start('franz-go', program, []);
}

export function isInstalled(program: string, versionArgument: string): boolean {
  return spawnSync(program, [versionArgument]).status === 0;
}

function start(name: string, program: string, programArguments: readonly string[]): Application {
  const child = spawn(program, programArguments, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  // The end of the output reports an application that has ended.
  child.stdin.on('error', () => {});
  return {
    name,
    async run(job, onEdge) {
      child.stdin.write(`${JSON.stringify(job)}\n`);
      for (let line = await lines.next(); line.done !== true; line = await lines.next()) {
        if (line.value === 'edge') onEdge();
        if (line.value.startsWith('failed ')) throw new Error(`the application with ${name} has ${line.value}`);
        if (line.value.startsWith('{')) return JSON.parse(line.value) as JobResult;
      }
      throw new Error(`the application with ${name} has ended before its job`);
    },
    stop: () => void child.kill(),
  };
}
