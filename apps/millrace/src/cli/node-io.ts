/** The terminal of this process. */
import { fstatSync, mkdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Files, nodeClock, nodeFiles } from '@millrace/platform';
import { decodeText } from '@millrace/text/decode-text';
import { LOCAL_NODE, type ToolIo } from './io.js';

/** npm repeats a signal that the terminal has sent already. So a second signal counts only after this time. */
const REPEATED_SIGNAL_MS = 500;
const signalNumbers = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;

export function nodeIo(): ToolIo {
  // Cluster files, schemas and CA certificates are not secret, and a container reads them as another user.
  const files = nodeFiles({ isPublic: true });
  const clock = nodeClock();
  return {
    command: 'millrace',
    out: (line) => void process.stdout.write(`${line}\n`),
    write: (text) => void process.stdout.write(text),
    ...watchedOutput(),
    err: (line) => void process.stderr.write(`${line}\n`),
    progress: (line) => void process.stderr.write(`${line}\n`),
    hasColours: { out: showsColours(process.stdout), err: showsColours(process.stderr) },
    input: process.stdin,
    closeInput: () => void process.stdin.destroy(),
    askSecret: async (prompt) => (await import('./ask-secret.js')).askSecret(prompt),
    isTerminal: process.stdin.isTTY === true,
    isOutputFile: fstatSync(1).isFile(),
    isOutputTerminal: process.stdout.isTTY === true,
    environment: process.env,
    nowMs: () => clock.now(),
    readText: (path, kind) => decodeText(files.readAll(path), path, kind),
    peek: (path, maxBytes) => peek(files, path, maxBytes),
    writeText: (path, text) => files.replace(path, new TextEncoder().encode(text)),
    writeSecret: (path, text, options) => {
      if (options?.isPrivateDirectory === true) mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      else files.makeDirectory(dirname(path));
      // An existing file would keep its permissions, and must stay whole if the disk is full.
      const next = `${path}.${process.pid}.tmp`;
      try {
        writeFileSync(next, text, { mode: 0o600, flag: 'wx' });
        renameSync(next, path);
      } finally {
        files.removeSync(next);
      }
    },
    remove: (path) => files.removeSync(path),
    exists: (path) => files.exists(path),
    list: (path) => (files.stat(path)?.isDirectory === true ? files.list(path) : null),
    onInterrupt: (stop) => {
      let firstMs: number | null = null;
      const onSignal = (signal: keyof typeof signalNumbers): void => {
        if (firstMs === null) {
          firstMs = clock.monotonic();
          stop();
        } else if (clock.monotonic() - firstMs > REPEATED_SIGNAL_MS) {
          process.exit(128 + signalNumbers[signal]);
        }
      };
      process.on('SIGINT', onSignal).on('SIGTERM', onSignal).on('SIGHUP', onSignal);
      const stopWatching = process.env[LOCAL_NODE] === undefined ? whenParentIsGone(stop) : whenInputEnds(stop);
      return () => {
        stopWatching();
        process.off('SIGINT', onSignal).off('SIGTERM', onSignal).off('SIGHUP', onSignal);
      };
    },
  };
}

function peek(files: Files, path: string, maxBytes: number): ReturnType<ToolIo['peek']> {
  const stat = files.stat(path);
  // Some systems give a pipe the size of its unread bytes.
  if (stat === null || !statSync(path).isFile()) return null;
  const start = new Uint8Array(Math.min(stat.size, maxBytes));
  const file = files.open(path, 'read');
  try {
    return { size: stat.size, start: start.subarray(0, file.readSync(start, 0, start.length, 0)) };
  } finally {
    file.close();
  }
}

/** Terminals show colours, unless NO_COLOR is set (https://no-color.org). */
function showsColours(stream: NodeJS.WriteStream): boolean {
  return stream.isTTY === true && (process.env['NO_COLOR'] ?? '') === '' && process.env['TERM'] !== 'dumb';
}

/** Standard output whose reader may go away. The process must not end then: `acls --add --file … | head` would add only some ACLs. */
function watchedOutput(): Pick<ToolIo, 'writeBytes' | 'onOutputClosed'> {
  const listeners = new Set<() => void>();
  const waiting: (() => void)[] = [];
  let isClosed = false;
  const resume = (): void => {
    for (const run of waiting.splice(0)) run();
  };
  process.stdout.on('drain', resume);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    // EIO: the terminal was closed.
    if (error.code !== 'EPIPE' && error.code !== 'EIO') {
      process.stderr.write(`Cannot write the output: ${error.message}\n`);
      process.exit(1);
    }
    if (!isClosed) for (const run of listeners) run();
    isClosed = true;
    resume();
  });
  // A tool continues if nobody reads its messages.
  process.stderr.on('error', () => {});
  return {
    writeBytes: (bytes) =>
      isClosed || process.stdout.write(bytes) ? Promise.resolve() : new Promise((resolve) => void waiting.push(resolve)),
    onOutputClosed: (run) => {
      listeners.add(run);
      return () => void listeners.delete(run);
    },
  };
}

/** The input of a node of a local cluster ends when its parent wants it to stop, or dies. That works on every system. */
function whenInputEnds(stop: () => void): () => void {
  // Windows may report the end as an error.
  process.stdin.on('error', () => {});
  process.stdin.once('close', stop).resume().unref();
  return () => process.stdin.off('close', stop);
}

/** npx starts a program through a shell, and a SIGTERM to npx ends only that shell. So the end of the parent counts as a signal. */
function whenParentIsGone(stop: () => void): () => void {
  if (process.env['npm_execpath'] === undefined) return () => {};
  const parent = process.ppid;
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    stop();
  }, 250);
  watch.unref();
  return () => clearInterval(watch);
}
