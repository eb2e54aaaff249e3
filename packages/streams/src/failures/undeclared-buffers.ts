/**
 * Guesses whether a processor without the option `buffers` has forwarded values of earlier records. Programs rely on these results, so the
 * rules here must not change. Without this file, such a processor would behave as with `buffers: false`.
 *
 * A rollback would lose a buffer in a variable, and would put a bad value back into a buffer in a store. So every result is a unit of its
 * own at first, and the call decides at its end whether a failure is that of its record.
 */
import { isDeepStrictEqual } from 'node:util';
import type { StreamRecord } from '../processor.js';
import { readStored } from '../state/stored-bytes.js';
import { ProgramError } from '../streams-error.js';
import { placeOf } from '../task/frame.js';
import { warnOfMistake } from '../task/mistakes.js';
import type { NodeRunner } from '../task/node-runner.js';
import { isEarlier } from '../task/pending-calls.js';
import type { RunningNode } from '../task/running-node.js';
import { membersOf } from '../task/snapshot.js';
import type { TaskOptions } from '../task/task-options.js';
import { changelogName } from '../task/topic-names.js';
import type { Origin } from './failed-record.js';
import { copyOf, sizeOf, textOf } from './held-bytes.js';
import type { CallObserver, Failure, Unit } from './unit-of-work.js';
import type { JournalWrite } from './write-journal.js';

/** Of one processor in one task. */
const MAX_INPUT_BYTES = 1024 * 1024;
/** About what the objects of an input take. */
const INPUT_BYTES = 512;

type KeyAndValue = Pick<StreamRecord, 'key' | 'value'>;

/** Returns undefined for an entry that is not a value, such as one of an index. */
type ReadValue = (store: string, bytes: Uint8Array) => unknown;

const UNDECLARED =
  'declare whether this processor forwards values of earlier records: pass buffers: true or false to process(), or call setBuffers()';

/** Returns the node's `aroundCall`. The runner must roll back. */
export function guessBuffers(node: RunningNode, runner: NodeRunner, options: TaskOptions): NonNullable<RunningNode['aroundCall']> {
  const { topology, applicationId } = options;
  const { cursor, failures } = runner;
  const rollback = runner.rollback!;
  const absorbed = new AbsorbedInputs();
  warnOfMistake(options, node.name, 'MLR_UNDECLARED_BUFFERS', UNDECLARED, node.definition!);

  const read: ReadValue = (store, bytes) => {
    try {
      return readStored(topology.stores.get(store)!.value!, changelogName(topology, applicationId, store), bytes);
    } catch {
      return undefined;
    }
  };

  /** No rollback can put a batch back into a variable. */
  const protectBuffer = (call: ProcessorCall, unit: Unit): void => {
    if (!absorbed.hasAny || !call.hasOtherResults || call.writes.length > 0) return;
    if ((call.isBatch || call.hasList) && !unit.hasFailed) return unit.keep();
    for (let outer: Unit | null = unit; outer !== null; outer = outer.parent) outer.isReplayable = false;
  };

  /** The result has the values of earlier records, which are in no store, and have no dead letter. */
  const stopIfRolledBack = (call: ProcessorCall, unit: Unit): void => {
    let root = unit;
    while (root.parent !== null) root = root.parent;
    const { onEnd } = root;
    root.onEnd = () => {
      const failed = root.failure?.failed;
      if (failed !== undefined && call.failures.length === 0) {
        const reason = `${failed.error.message}; a rollback would lose the records that ${node.name} has buffered: declare buffers: true`;
        cursor.stop(placeOf(failed), new ProgramError(reason, { cause: failed.error }));
      }
      onEnd(root);
    };
  };

  const chargeResults = (call: ProcessorCall, unit: Unit): void => {
    call.failures.sort((one, other) => (isEarlier(one.failure.position, other.failure.position) ? -1 : 1));
    const hasReleased = call.hasReleased(read);
    const own = call.failures.find(({ key, value }) => isDeepStrictEqual({ key, value }, call.input));
    for (const result of call.failures)
      if (!hasReleased) rollback.failUnit(unit, result.failure);
      else rollback.report(unit, { ...result.failure.failed, ...(result === own ? null : absorbed.take(result)), isReplayable: false });
  };

  return (record, run) => {
    const origin = { record: cursor.frame.record, taken: cursor.frame.taken };
    const call = new ProcessorCall(node, runner, record, absorbed);
    const begin = (unit: Unit): void => {
      unit.observer = call;
      run();
      // Another branch can fail while the results of this call wait.
      if (node.size === 0) protectBuffer(call, unit);
    };
    rollback.inUnit(begin, (unit) => {
      if (!call.hasResults && unit.failure === null) absorbed.add(call.input, failures.originOf(origin));
      protectBuffer(call, unit);
      if (call.hasAbsorbedValues && call.writes.length === 0) stopIfRolledBack(call, unit);
      if (call.failures.length > 0 && unit.failure === null) chargeResults(call, unit);
      if (unit.failure !== null) rollback.failUnit(unit.parent!, unit.failure);
    });
  };
}

/** The latest records for which a processor has forwarded nothing. It may have buffered them. */
class AbsorbedInputs {
  hasAny = false;
  /** Keys and values are kept as text, whose size is known. */
  readonly #inputs: { readonly key: string; readonly value: string; readonly origin: Origin; readonly bytes: number }[] = [];
  #bytes = 0;
  /** How many of them came after the last result. */
  #unanswered = 0;

  add(input: KeyAndValue, origin: Origin): void {
    this.hasAny = true;
    if (origin.value === null) return;
    this.#unanswered++;
    const key = textOf(input.key);
    const value = textOf(input.value);
    const bytes = INPUT_BYTES + key.length + value.length + sizeOf(origin);
    this.#inputs.push({ key, value, origin: copyOf(origin), bytes });
    this.#bytes += bytes;
    while (this.#bytes > MAX_INPUT_BYTES) this.#bytes -= this.#inputs.shift()!.bytes;
  }

  /** Call it for each result. Returns whether it contains all values since the last result, and the current input does not. */
  areIn(result: unknown, input: unknown): boolean {
    const count = this.#unanswered;
    this.#unanswered = 0;
    if (count === 0) return false;
    // The digits of a number are in many results by chance.
    const values = this.#inputs.slice(-count).map(({ value }) => value.replace(/^"(.*)"$/s, '$1'));
    const isInText = (text: string): boolean => values.every((value) => Number.isNaN(Number(value)) && text.includes(value));
    return isInText(textOf(result)) && !isInText(textOf(input));
  }

  /** Removes and returns the latest record with this value, and if possible with this key. */
  take(result: KeyAndValue): Origin | null {
    const key = textOf(result.key);
    const value = textOf(result.value);
    const equal = this.#inputs.filter((input) => input.value === value);
    const found = equal.findLast((input) => input.key === key) ?? equal.at(-1);
    if (found === undefined) return null;
    this.#inputs.splice(this.#inputs.indexOf(found), 1);
    this.#bytes -= found.bytes;
    return found.origin;
  }
}

/** What one call of `process()` has done. */
class ProcessorCall implements CallObserver {
  readonly node: RunningNode;
  readonly input: KeyAndValue;
  readonly failures: (KeyAndValue & { readonly failure: Failure })[] = [];
  readonly writes: [store: string, write: JournalWrite][] = [];
  /** Whether it has forwarded something other than the value of its record. */
  hasOtherResults = false;
  hasAbsorbedValues = false;
  hasList = false;
  /** Whether a child has got several results. */
  isBatch = false;
  /** Undefined stands for all children. */
  readonly #children: (string | undefined)[] = [];
  readonly #runner: NodeRunner;
  readonly #absorbed: AbsorbedInputs;

  constructor(node: RunningNode, runner: NodeRunner, { key, value }: KeyAndValue, absorbed: AbsorbedInputs) {
    this.node = node;
    this.#runner = runner;
    this.input = { key, value };
    this.#absorbed = absorbed;
  }

  get hasResults(): boolean {
    return this.#children.length > 0;
  }

  onForward(value: unknown, child: string | undefined): void {
    if (this.#children.includes(child)) this.isBatch = true;
    else this.#children.push(child);
    this.hasOtherResults ||= value !== this.input.value;
    this.hasList ||= Array.isArray(value);
    if (this.#absorbed.areIn(value, this.input.value)) this.hasAbsorbedValues = true;
  }

  onWrite(store: string, write: JournalWrite): void {
    this.writes.push([store, write]);
  }

  onResult({ key, value }: StreamRecord, deliver: () => void): void {
    this.#runner.rollback!.inUnit(deliver, ({ failure }) => {
      if (failure !== null) this.failures.push({ key, value, failure });
    });
  }

  /** Whether the results that have failed can come from earlier records. */
  hasReleased(read: ReadValue): boolean {
    if (this.isBatch) return true;
    if (this.failures.some(({ value }) => isDeepStrictEqual(value, this.input.value))) return false;
    const written = this.writes.flatMap(([store, { replaced = [] }]) => replaced.map(([, , entry]) => entry && read(store, entry.bytes)));
    // A value that the call has stored is its own result, even if it equals the previous one.
    const others = this.failures.filter(({ value }) => !isIn(written, value));
    return this.#changes().some(({ store, before, after }) => {
      if (before === null) return false;
      if (after === null) return true;
      const had = partsOf(read(store, before));
      const has = partsOf(read(store, after));
      return has[0] === '' || membersIn(has) < membersIn(had) || others.some(({ value }) => isIn(had, value) && !isIn(has, value));
    });
  }

  /** The entries that it has written, as they were before its first write and after its last one. */
  #changes(): EntryChange[] {
    const changes = new Map<string, EntryChange>();
    for (const [store, { replaced = [] }] of this.writes)
      for (const [key, old, entry] of replaced) {
        const id = `${store} ${key}`;
        const { before } = changes.get(id) ?? { before: old?.bytes ?? null };
        changes.set(id, { store, before, after: entry?.bytes ?? null });
      }
    return [...changes.values()];
  }
}

interface EntryChange {
  readonly store: string;
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
}

/** The value and all that it contains. */
function partsOf(value: unknown): unknown[] {
  const parts = new Set([value]);
  for (const part of parts) for (const member of membersOf(part)) parts.add(member);
  return [...parts];
}

/** Fields do not count, because a bad record often lacks one. */
function membersIn(parts: readonly unknown[]): number {
  const lists = parts.filter((part) => Array.isArray(part) || part instanceof Map || part instanceof Set);
  return lists.reduce((sum: number, list) => sum + membersOf(list).length, 0);
}

function isIn(parts: readonly unknown[], value: unknown): boolean {
  return parts.some((part) => isDeepStrictEqual(part, value));
}
