/** Runs the Windows build of Node.js under Wine, on a drive C: of its own. */
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { includeLog } from '../settings/logged-errors.js';

const nodeExe = join(import.meta.dirname, '../.cache/windows-node/node.exe');
/** The native modules that npm installs only on Windows. */
const nativeModules = join(import.meta.dirname, '../.cache/windows-modules');
const POLL_MS = 50;

/** What the suite lacks, or null. */
export function missingForWine(): string | null {
  if (process.platform !== 'linux' || spawnSync('wine', ['--version']).status !== 0) return 'Wine; run .ci/install windows';
  return existsSync(nodeExe) && existsSync(nativeModules) ? null : 'Node.js for Windows; run .ci/install windows';
}

export interface WindowsProcess {
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
  output(): string;
  /** Resolves with the first group of the match. Rejects if the process ends without one. */
  printed(pattern: RegExp): Promise<string>;
  /** SIGINT stands for Ctrl-C. Resolves with the exit code. */
  signal(name: 'SIGINT' | 'SIGKILL'): Promise<number | null>;
}

export class Wine {
  readonly #prefix = mkdtempSync(join(tmpdir(), 'millrace-wine-'));
  readonly #environment: NodeJS.ProcessEnv = {
    PATH: process.env['PATH'],
    HOME: this.#prefix,
    LC_ALL: 'C.UTF-8',
    NO_COLOR: '1',
    WINEPREFIX: this.#prefix,
    WINEARCH: 'win64',
    WINEDEBUG: '-all',
    // Without the first two, Wine would download .NET and a browser. The third writes menus for the desktop.
    WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    NODE_PATH: windowsPathOf(nativeModules),
    NODE_OPTIONS: `--require ${JSON.stringify(windowsPathOf(join(import.meta.dirname, 'like-windows.cjs')))}`,
  };
  #started = 0;

  /** Wine boots in other processes, so the caller can block before it awaits this. */
  async boot(): Promise<void> {
    // The server and its services would otherwise end between two processes.
    execFileSync('wineserver', ['--persistent'], { env: this.#environment, stdio: 'ignore' });
    await this.#run('wine', ['winecfg', '-v', 'win10']);
  }

  /** Ends all processes of this drive, and no others. */
  async remove(): Promise<void> {
    await promisify(execFile)('wineserver', ['--kill'], { env: this.#environment }).catch(() => {});
    await this.#run('wineserver', ['--wait']);
    for (let count = 1; count <= this.#started; count++) includeLog(readFileSync(join(this.#prefix, `process-${count}.log`), 'utf8'));
    rmSync(this.#prefix, { recursive: true, force: true });
  }

  /** Where a path on drive C: is for the test. */
  hostPathOf(windowsPath: string): string {
    return join(this.#prefix, 'drive_c', ...windowsPath.split('\\').slice(1));
  }

  node(script: string, ...args: string[]): WindowsProcess {
    return this.start(nodeExe, windowsPathOf(script), ...args);
  }

  /** The path of Node.js for a batch file. */
  get nodePath(): string {
    return windowsPathOf(nodeExe);
  }

  start(program: string, ...args: string[]): WindowsProcess {
    const base = join(this.#prefix, `process-${++this.#started}`);
    // Node.js cannot write to a pipe of Linux.
    const log = openSync(`${base}.log`, 'a');
    const env = { ...this.#environment, WINDOWS_SIGNAL_FILE: windowsPathOf(base) };
    const child = spawn('wine', [program, ...args], { cwd: this.hostPathOf('C:'), env, stdio: ['ignore', log, log] });
    closeSync(log);
    const ended = once(child, 'exit').then(([code]) => code as number | null);
    const output = (): string => readFileSync(`${base}.log`, 'utf8');
    return {
      ended,
      output,
      async printed(pattern) {
        for (;;) {
          const hasEnded = child.exitCode !== null || child.signalCode !== null;
          const found = pattern.exec(output());
          if (found !== null) return found[1] ?? found[0];
          if (hasEnded) throw new Error(`the process ended without printing ${pattern}:\n${output()}`);
          await setTimeout(POLL_MS);
        }
      },
      signal(name) {
        writeFileSync(`${base}.${name}`, '');
        return ended;
      },
    };
  }

  async #run(program: string, args: readonly string[]): Promise<void> {
    const [code] = await once(spawn(program, args, { env: this.#environment, stdio: 'ignore' }), 'exit');
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with exit code ${code}`);
  }
}

/** Wine shows all files of the machine on drive Z:. */
export function windowsPathOf(hostPath: string): string {
  return `Z:${hostPath.replaceAll('/', '\\')}`;
}
