/**
 * Opens a log in three stages. Each gathers facts without writing, decides in pure functions, and then applies the result:
 *
 *     stage                              facts               decision              applied by
 *     finish interrupted operations      readSwappedRange    interruptedChanges    file-changes.ts
 *     settle which files are the log     open-segments.ts    file-cases.ts         file-changes.ts
 *     scan what may be incomplete        scan-facts.ts       scan-cases.ts         log-scan.ts
 */
import type { LogEnvironment } from '../log/log-config.js';
import { JobAborted } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { rebuildProducers } from '../repair/rebuild-producers.js';
import { StorageError } from '../storage-error.js';
import { fileCaseOf } from './file-cases.js';
import { applyChanges } from './file-changes.js';
import type { LoadOptions, OpenLogOptions } from './load-options.js';
import { LogScan } from './log-scan.js';
import { hasPreallocatedIndex, type OpenedSegments, openSegments } from './open-segments.js';
import { examineLog } from './scan-facts.js';
import { interruptedChanges, readSwappedRange } from './tidy-names.js';
import { gapWarnings } from './without-summaries.js';

const MAX_NAMED_LOGS = 20;

/** Loads one log without blocking the event loop. Rejects with a `StorageError` or a `FileError`. */
export async function openLog(environment: LogEnvironment, options: OpenLogOptions): Promise<Log> {
  environment.files.makeDirectory(options.directory);
  return environment.timers.runStepped(loadSteps(environment, options));
}

/** The steps of `openLog`, for loading many logs. */
export function* loadSteps(environment: LogEnvironment, options: LoadOptions): Generator<void, Log, void> {
  const { files } = environment;
  const { directory, wasClosed, onUnverified = () => reportUnverified(environment, [directory]) } = options;
  const names = yield* finishInterrupted(environment, directory);
  const isFromApacheCrash = !wasClosed && hasPreallocatedIndex(files, directory, names);
  const opened = yield* settleFiles(environment, options, names);
  const examined = yield* examineLog(files, options, opened, isFromApacheCrash);
  yield* applyChanges(environment, directory, gapWarnings(examined.facts));
  if (!examined.areAbortsVerified) onUnverified(directory);
  const log = yield* new LogScan(environment, options, examined).steps();
  yield* log.damage.verifyMarked();
  log.damage.report();
  if (log.damage.needsRepair && log.damage.ranges.length === 0) yield* continueRepair(log);
  log.damage.checkFirstSnapshot();
  return log;
}

/** This is normal for an intact log without summaries, so it is no warning. */
export function reportUnverified({ logger }: LogEnvironment, directories: readonly string[]): void {
  const fields = { count: directories.length, directories: directories.slice(0, MAX_NAMED_LOGS).join(', ') };
  logger.info('opened logs with transactions for the first time; the scrubber verifies their .txnindex files', fields);
}

/** Returns the names that are in the directory afterwards. */
function* finishInterrupted(environment: LogEnvironment, directory: string): Generator<void, string[], void> {
  const { files } = environment;
  const names = files.list(directory);
  const changes = interruptedChanges(names, readSwappedRange(files, directory, names));
  yield* applyChanges(environment, directory, changes);
  // Listing the directory again takes a tenth of the time in which an empty log is created or opened.
  return changes.length === 0 ? names : files.list(directory);
}

function* settleFiles(environment: LogEnvironment, options: LoadOptions, listed: string[]): Generator<void, OpenedSegments, void> {
  const { directory } = options;
  const seen = new Set<string>();
  for (let names = listed; ; names = environment.files.list(directory)) {
    const opened = yield* openSegments(environment, options, names);
    const found = fileCaseOf(opened.facts);
    if (found === null) return opened;
    for (const segment of opened.segments) segment.close();
    // Two cases that undo each other must not hang the start.
    const state = names.join('/');
    if (seen.has(state))
      throw new StorageError('corrupt', directory, `${found.name}, and recovery cannot resolve that. Move this partition away`);
    seen.add(state);
    yield* applyChanges(environment, directory, found.changes);
  }
}

/** A crash came between the repair of the records and that of the state which is derived from them. */
function* continueRepair(log: Log): Generator<void, void, void> {
  try {
    (yield* rebuildProducers(log, new Map()))();
  } catch (error) {
    if (!(error instanceof JobAborted)) throw error;
  }
}
