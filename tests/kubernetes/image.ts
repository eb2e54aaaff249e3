/** Stands in for the image: a read-only root with Node.js and the programs of the current sources. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { bundleProgram, type Program } from '../processes/program.js';

export type Mount = readonly [source: string, target: string, access: 'ro' | 'rw'];

export interface ContainerProcess {
  /** Enters the network of the pod. */
  readonly network: readonly [string, ...string[]];
  readonly user: string;
  readonly mounts: readonly Mount[];
  readonly env: Readonly<Record<string, string>>;
  readonly command: readonly string[];
}

/** The directory that the Dockerfile puts into PATH. */
const BIN = '/opt/millrace/node_modules/.bin';
/** The mounts exist only in the mount namespace of the process, and end with it. */
const ENTER = `set -e
root=$1 user=$2; shift 2
mount -n -t tmpfs -o mode=755 tmpfs "$root"
while [ "$1" != -- ]; do mkdir -p "$root$2"; mount -n --rbind -o "$3" "$1" "$root$2"; shift 3; done; shift
mount -n -o remount,ro "$root"
exec chroot --userspec="$user" "$root" "$@"`;

export class Image {
  readonly #directory = mkdtempSync(join(tmpdir(), 'millrace-image-'));
  /** The /etc of all containers. */
  readonly etc: string = join(this.#directory, 'etc');
  readonly #programs: Program[] = [];
  readonly #mounts: Mount[];

  constructor(names: readonly Parameters<typeof bundleProgram>[0][]) {
    const bin = join(this.#directory, 'bin');
    for (const path of [bin, this.etc, join(this.#directory, 'root')]) mkdirSync(path);
    // No name is looked up outside of the test.
    writeFileSync(join(this.etc, 'nsswitch.conf'), 'hosts: files\n');
    writeFileSync(join(this.etc, 'host.conf'), 'multi on\n');
    writeFileSync(join(this.etc, 'passwd'), 'node:x:1000:1000::/home/node:/bin/bash\n');
    const node = realpathSync(process.execPath);
    symlinkSync(node, join(bin, 'node'));
    const shared = [
      '/usr',
      '/bin',
      '/lib',
      '/lib64',
      dirname(node),
      join(realpathSync(join(import.meta.dirname, '../.cache')), '../../node_modules'),
    ];
    for (const name of names) {
      const program = bundleProgram(name);
      this.#programs.push(program);
      const path = realpathSync(program.path);
      chmodSync(dirname(path), 0o755);
      shared.push(dirname(path));
      writeFileSync(join(bin, name), `#!/bin/sh\nexec node '${path}' "$@"\n`, { mode: 0o755 });
    }
    this.#mounts = [
      ...shared.filter((path) => existsSync(path)).map((path): Mount => [path, path, 'ro']),
      ['/proc', '/proc', 'rw'],
      ['/dev', '/dev', 'rw'],
      [this.etc, '/etc', 'ro'],
      [bin, BIN, 'ro'],
    ];
  }

  run({ network: [program, ...args], user, mounts, env, command }: ContainerProcess): ChildProcessWithoutNullStreams {
    const enter = ['bash', '--norc', '-c', ENTER, 'enter', join(this.#directory, 'root'), user, ...[...mounts, ...this.#mounts].flat()];
    return spawn(program, [...args, 'unshare', '--mount', '--propagation=private', ...enter, '--', ...command], {
      env: { PATH: `${BIN}:/usr/sbin:/usr/bin:/sbin:/bin`, ...env },
      // Its own process group stands for the container.
      detached: true,
    });
  }

  remove(): void {
    for (const program of this.#programs) program.remove();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
