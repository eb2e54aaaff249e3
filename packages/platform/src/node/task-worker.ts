/** The part of `Compute` that runs in worker threads. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { parentPort } from 'node:worker_threads';
import type { Task } from '../compute.js';
import { withOwnBytes } from './own-bytes.js';

/** Of buffers and WebAssembly memory together. The codecs keep 24 MiB of it, and the rest is garbage after a task. */
const MAX_EXTERNAL_BYTES = 62_914_560;

export interface TaskCall {
  readonly name: string;
  readonly input: unknown;
}

export type TaskResult = { readonly output: unknown } | { readonly error: Error };

/** The script of a worker thread calls this once, with all its tasks. */
export function serveTasks(tasks: readonly Task<never, unknown>[]): void {
  parentPort!.on('message', (call: TaskCall) => void serve(tasks, call));
}

async function serve(tasks: readonly Task<never, unknown>[], { name, input }: TaskCall): Promise<void> {
  const moved: ArrayBuffer[] = [];
  let result: TaskResult;
  try {
    const task = tasks.find((candidate) => candidate.name === name)!;
    result = { output: withOwnBytes(await task.run(input as never), moved) };
  } catch (error) {
    result = { error: new Error((error as Error).message) };
  }
  parentPort!.postMessage(result, moved);
  if (process.memoryUsage().external > MAX_EXTERNAL_BYTES) collectGarbage();
}

/**
 * Left to itself, the garbage collector keeps the buffers of several large tasks, because the objects that hold them are small. In the small
 * heap of a worker thread a collection takes a few milliseconds.
 */
function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}
