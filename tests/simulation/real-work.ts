/** Simulated time goes on while the real machine works, so the result of such a run depends on the load and not only on the seed. */
import { createHook } from 'node:async_hooks';
import { Simulation } from '@millrace/platform/simulated';
import { vi } from 'vitest';

/** Sockets, name lookups, files, threads and processes. Vitest loads our sources without any of them, so those need `warmUp`. */
const realWork = /^(TCP|UDP|GETADDRINFO|QUERY|FSREQ|FILEHANDLE|WORKER|PROCESS)/;

/** From now on, a run of a simulation fails if it has started any. The error has the stack of the first call. */
export function forbidRealWork(): void {
  const run = Reflect.get(Simulation.prototype, 'run');
  vi.spyOn(Simulation.prototype, 'run').mockImplementation(async function (options) {
    let found: Error | undefined;
    const hook = createHook({
      init(_id, type) {
        if (realWork.test(type)) found ??= new Error(`the simulation used the real machine (${type}): use its platform`);
      },
    });
    hook.enable();
    const result = await run.call(this, options).finally(() => hook.disable());
    if (found !== undefined) throw found;
    return result;
  });
}
