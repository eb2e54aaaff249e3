/** Finds a trace in the status of a connector or its tasks, also one that the worker has not published yet. */
import { vi } from 'vitest';
import { request } from './requests.js';

/** Leaves the connector paused. Returns the start of the first trace, if there is one. */
export async function pauseAndFindTrace(worker: { readonly url: string }, name: string): Promise<string | undefined> {
  const status = () => request(worker, 'GET', `/connectors/${name}/status`);
  // A pause erases the trace of a connector that has failed.
  const whileRunning = await status();
  // A changed trace of a task is published after a delay, but a change of state brings the current one.
  await request(worker, 'PUT', `/connectors/${name}/pause`);
  await vi.waitUntil(async () => !(await status()).includes('RUNNING'), 60_000);
  return /trace.{0,500}/.exec(whileRunning + (await status()))?.[0];
}
