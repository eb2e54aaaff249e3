/**
 * The directories of the further processes, and the file that remembers them between starts. Every directory that exists gets its process,
 * whatever the file says. The file adds what directories cannot tell: that one is missing, and that replicas have yet to move.
 */
import { directoriesOf } from '@millrace/broker/internal';
import type { BrokerConfig } from '@millrace/config';
import { directoryOfProcess, PROCESSES_FOLDER } from '@millrace/config/processes-folder';
import { FileError, type Files, type Platform } from '@millrace/platform';
import { makeDurableDirectory, readMetaProperties } from '@millrace/storage';
import { MAX_PROCESSES } from './process-flags.js';
import { DEFAULT_STEPS, type Steps } from './process-settings.js';

export interface ProcessesState extends Steps {
  /** The number of processes that have run on their directories, including the first. */
  readonly count: number;
  /** The number that the last start asked for. */
  readonly wanted: number;
  /** The number of processes that have got their share of the replicas, and that no drain has touched since. */
  readonly filled: number;
  /** The IDs of the first process's directories at the last start. Any other directory is a new disk. */
  readonly directoryIds: readonly string[];
}

const VERSION = 1;
const REMOVED = '.removed';

export class ProcessDirectories {
  readonly #platform: Platform;
  readonly #config: BrokerConfig;
  readonly #file: string;
  #state: ProcessesState;

  /** Changes nothing on disk. @throws Error for a damaged file, and for another ID step than the directories have */
  constructor(platform: Platform, config: BrokerConfig, given: { readonly [Name in keyof Steps]: number | null }) {
    this.#platform = platform;
    this.#config = config;
    this.#file = `${config.metadataLogDir}/${PROCESSES_FOLDER}/state.json`;
    const stored = readState(platform.files, this.#file);
    const last = stored ?? { ...DEFAULT_STEPS, count: 1, wanted: 1, filled: 1, directoryIds: [] };
    this.#state = { ...last, idStep: given.idStep ?? last.idStep, portStep: given.portStep ?? last.portStep };
    if (last.count > 1 && this.#state.idStep !== last.idStep)
      throw new Error(
        `--process-id-step ${given.idStep}: the processes have their node IDs from the step ${last.idStep}. ` +
          'To change it, first move their data away with --processes 1.',
      );
  }

  get state(): ProcessesState {
    return this.#state;
  }

  /** The number of processes that may have data. @throws Error for a directory that fits no process */
  existing(): number {
    const { idStep, count } = this.#state;
    const counts = this.#entries().flatMap(({ folder, name }) => {
      if (!/^\d+$/.test(name)) return [];
      const index = (Number(name) - this.#config.nodeId) / idStep;
      if (Number.isInteger(index) && index > 0 && index < MAX_PROCESSES) return index + 1;
      throw new Error(
        `${folder}/${name} belongs to no process of node ${this.#config.nodeId} with the ID step ${idStep}. ` +
          'Start with the node.id and the --process-id-step that it was created with.',
      );
    });
    return Math.max(count, ...counts);
  }

  /** Whether a further process has directories to format. @throws Error if it had one that is gone */
  needsFormat(index: number, nodeId: number): boolean {
    const missing = this.#readable(({ files }, path) =>
      files.exists(`${directoryOfProcess(path, nodeId)}/meta.properties`) ? [] : [path],
    );
    const lost = missing.find((path) => index < this.#state.count && this.#state.directoryIds.includes(this.#idOf(path)));
    if (lost === undefined) return missing.length > 0;
    throw new Error(
      `${directoryOfProcess(lost, nodeId)} had the data of broker ${nodeId}, and is missing or not formatted. Restore it. ` +
        `To start that broker empty instead, delete ${this.#file}: partitions without another replica then lose their records.`,
    );
  }

  /** Empty for a new process. */
  directoryIdsOf(nodeId: number): string[] {
    return this.#readable(({ files }, path) => readMetaProperties(files, directoryOfProcess(path, nodeId))?.directoryId ?? []);
  }

  save(changes: Partial<ProcessesState>): void {
    const { files } = this.#platform;
    const state = { ...this.#state, ...changes };
    makeDurableDirectory(files, `${this.#config.metadataLogDir}/${PROCESSES_FOLDER}`);
    files.replace(this.#file, new TextEncoder().encode(`${JSON.stringify({ version: VERSION, ...state }, null, 2)}\n`));
    this.#state = state;
  }

  /** From now on a missing directory of these processes is an error. */
  noteStarted(count: number): void {
    const readable = this.#readable((_platform, path) => this.#idOf(path));
    // A disk that has failed may return.
    const unread = readable.length < directoriesOf(this.#config).length ? this.#state.directoryIds : [];
    this.save({ count, directoryIds: [...new Set([...readable, ...unread])] });
  }

  /** Removes the directories of the last process, which has stopped and has no replicas. */
  async remove(index: number, nodeId: number): Promise<void> {
    const { files, clock, logger } = this.#platform;
    this.save({ count: index });
    for (const path of directoriesOf(this.#config)) {
      const own = directoryOfProcess(path, nodeId);
      if (!files.exists(own)) continue;
      const logs = files.list(own).filter((name) => /-(?:\d+(?:\+\d+)?|stray)$/.test(name) && !name.startsWith('__cluster_metadata-'));
      // The rename is atomic, so no start finds half a directory.
      const target = logs.length === 0 ? `${own}.${clock.now()}${REMOVED}` : `${path}/former.broker.${nodeId}.${clock.now()}`;
      files.rename(own, target);
      for (const parent of [path, `${path}/${PROCESSES_FOLDER}`]) files.syncDirectory(parent);
      if (logs.length > 0)
        logger.warn(`keeping logs that were not assigned to broker ${nodeId}. Delete them if nobody needs them`, {
          directory: target,
          logs,
        });
    }
    await this.tidy();
  }

  /** Deletes what `remove` has set aside. With one process it deletes the folders too, so that the node can start without a supervisor. */
  async tidy(): Promise<void> {
    const { files } = this.#platform;
    for (const { folder, name } of this.#entries()) if (name.endsWith(REMOVED)) await files.removeDirectory(`${folder}/${name}`);
    if (this.existing() > 1) return;
    const foreign = this.#entries().find(({ name }) => !name.startsWith('state.json'));
    if (foreign !== undefined) throw new Error(`${foreign.folder}/${foreign.name} belongs to no process. Move it away.`);
    for (const folder of this.#folders()) await files.removeDirectory(folder);
  }

  #folders(): string[] {
    return this.#readable(({ files }, path) => (files.exists(`${path}/${PROCESSES_FOLDER}`) ? `${path}/${PROCESSES_FOLDER}` : []));
  }

  #entries(): { folder: string; name: string }[] {
    return this.#folders().flatMap((folder) => this.#platform.files.list(folder).map((name) => ({ folder, name })));
  }

  /** Directories of the old format have no ID. */
  #idOf(path: string): string {
    return readMetaProperties(this.#platform.files, path)?.directoryId ?? path;
  }

  /** Leaves out failed disks: a broker starts without them, and logs that. */
  #readable(read: (platform: Platform, path: string) => string | string[]): string[] {
    return directoriesOf(this.#config).flatMap((path) => {
      try {
        return read(this.#platform, path);
      } catch (error) {
        if (error instanceof FileError) return [];
        throw error;
      }
    });
  }
}

function readState(files: Files, path: string): ProcessesState | null {
  if (!files.exists(path)) return null;
  const text = new TextDecoder().decode(files.readAll(path));
  try {
    // The values are checked below.
    const { version, idStep, portStep, count, wanted, filled, directoryIds } = JSON.parse(text) as ProcessesState & { version: unknown };
    if (version !== VERSION) throw new Error(`version ${String(version)}: expected ${VERSION}`);
    for (const [name, value] of Object.entries({ idStep, portStep, count, wanted, filled }))
      if (!Number.isSafeInteger(value) || value < 1 || (!name.endsWith('Step') && value > MAX_PROCESSES))
        throw new Error(`${name}=${value} is out of range`);
    if (!Array.isArray(directoryIds)) throw new Error('directoryIds: expected a list');
    return { idStep, portStep, count, wanted, filled, directoryIds };
  } catch (error) {
    throw new Error(
      `Cannot read ${path}: ${(error as Error).message}. Without this file, the start finds the processes by their directories.`,
      {
        cause: error,
      },
    );
  }
}
