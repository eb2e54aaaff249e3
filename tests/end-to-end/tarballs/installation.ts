/** Runs a package manager. A registry that stalls or fails says nothing about our packages, whose own faults show in every attempt. */
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { registryTrust } from '../../settings/registry-trust.js';

const ATTEMPTS = 3;
/** npm waits five minutes for a silent server by default, and does not repeat a request whose body stalls. */
const SILENCE_MS = 45_000;
/** On a busy machine, npm needs seven minutes to unpack all our tarballs. */
const ATTEMPT_MS = 840_000;
/** What a hook or test that installs must allow. */
export const INSTALLATION_MS = (ATTEMPTS + 1) * ATTEMPT_MS;
const PAUSE_MS = 15_000;

export interface Installation {
  cwd: string;
  env: NodeJS.ProcessEnv;
  silenceMs?: number;
  pauseMs?: number;
}

/** Returns the standard output. @throws Error with the output of each attempt */
export async function install(command: string, args: readonly string[], installation: Installation): Promise<string> {
  const { cwd, silenceMs = SILENCE_MS, pauseMs = PAUSE_MS } = installation;
  // `npm run -s` passes its log level on, which would hide the cause of a failure.
  const inherited = Object.entries(installation.env).filter(([name]) => name.toLowerCase() !== 'npm_config_loglevel');
  const env = {
    ...Object.fromEntries(inherited),
    ...registryTrust(),
    npm_config_fetch_timeout: String(silenceMs),
    npm_config_fetch_retry_mintimeout: '1000',
  };
  const failures: string[] = [];
  while (failures.length < ATTEMPTS) {
    await wait(failures.length * pauseMs);
    try {
      return (await promisify(execFile)(command, args, { cwd, env, timeout: ATTEMPT_MS, killSignal: 'SIGKILL' })).stdout;
    } catch (error) {
      const ending = error.killed ? `no end within ${ATTEMPT_MS} ms` : `ended with ${error.signal ?? error.code}`;
      failures.push(`${error.message}\n${error.stdout}\n${ending}`);
      // The next attempt would take a half-unpacked package for a whole one.
      await rm(join(cwd, 'node_modules'), { recursive: true, force: true });
    }
  }
  throw new Error(failures.join('\n\n'));
}
