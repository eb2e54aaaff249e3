/** Names of earlier releases, which programs may still import. */
import { WRITE_HIGH_WATER_BYTES } from './network.js';

/** @deprecated Use `WRITE_HIGH_WATER_BYTES`. */
export const writeHighWaterBytes: number = WRITE_HIGH_WATER_BYTES;

const tasks = new Map<string, (input: never) => unknown>();

/** @deprecated Pass a `Task` to `Compute.run`. A task that is called by its name runs on the event loop. */
export function registerTask<I, O>(name: string, task: (input: I) => O): void {
  tasks.set(name, task);
}

/** For implementations of `Compute`. */
export function runRegistered<I, O>(name: string, input: I): O {
  const task = tasks.get(name) as ((input: I) => O) | undefined;
  if (task === undefined) throw new Error(`compute: no task '${name}' is registered`);
  return task(input);
}
