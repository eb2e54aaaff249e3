/** Simulated time goes on while the real machine works, so the result of such a run depends on the load and not only on the seed. */
import { createHook } from 'node:async_hooks';
import { Simulation } from '@millrace/platform/simulated';

/** Sockets, name lookups, files, threads and processes. Vitest loads our sources without any of them, so those need `warmUp`. */
const realWork = /^(TCP|UDP|GETADDRINFO|QUERY|FSREQ|FILEHANDLE|WORKER|PROCESS)/;

/** Makes each run fail that starts such work. It lasts as long as the process, so it is for long tests, which have their own. */
export function forbidRealWork(): void {
  const run = Reflect.get(Simulation.prototype, 'run');
  // A spy of vitest would keep every simulation in memory.
  Simulation.prototype.run = async function (options) {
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
  };
}
