/**
 * Restores the topic of the registry, to which a running registry can write at any moment: it claims the topic after each election, and
 * notes the progress of exporters. Readers ignore a record whose signature is older than the last claim, and never one without a signature.
 * So a restore removes the signatures, and finds its records by their order instead of their offsets.
 */
import { LeaderClaims, parseWriter, WRITER_HEADER } from '@millrace/schema-registry/internal/leader-claims';
import { ToolError } from '../../cli/tool.js';
import { SCHEMAS_TOPIC } from './manifest.js';
import { savedBatches } from './partition-file.js';
import { readRanges } from './read-ranges.js';
import type { Content } from './record-writer.js';
import { Contents, isSame, type Target } from './restore-partition.js';
import { offsetsAt, type Transfer } from './transfer.js';

/** The saved records have numbers from 0, which stand for their offsets while they are written. */
export interface SchemaPlan {
  readonly target: Target;
  /** The number of the first record to write. */
  readonly next: number;
}

/** How much of the backup the topic has. */
export interface FoundSchemas {
  /** With the offsets that its records have in the topic. */
  readonly target: Target;
  /** The number of the first record that is still to be written. */
  readonly next: number;
  /** How many records before it compaction has removed. */
  readonly removed: number;
}

/** From the saved record with this number on, the offsets are higher than the numbers by `distance`. */
interface Shift {
  readonly number: number;
  readonly distance: number;
}

const NOOP_KEY = Buffer.from('{"keytype":"NOOP","magic":0}');
/** The keys that a registry writes without a request. */
const bookkeepingKey = /^[^{]*\{"keytype":"(?:NOOP|MILLRACE_EXPORTER_STATUS|MILLRACE_EXPORTER_DELETION)"[,}]/;
const WITHOUT_SCHEMAS = `--include '(?!${SCHEMAS_TOPIC}$).*'`;
const decoder = new TextDecoder();

/** A registry reads one partition, from offset 0. */
export function isSchemaLog({ topic, partition, base }: Target): boolean {
  return topic === SCHEMAS_TOPIC && partition === 0 && base === 0;
}

/** @throws ToolError if the topic cannot take the saved records */
export async function planSchemas(transfer: Transfer, log: Target, keepsOffsets: boolean): Promise<SchemaPlan> {
  const target = withoutSignatures(log);
  const found = await findSchemas(transfer, target);
  if (keepsOffsets && found.target.end !== target.end)
    throw new ToolError(
      `--keep-offsets: a registry has written to ${SCHEMAS_TOPIC}, and needs no former offsets. First restore with --include ${SCHEMAS_TOPIC} and without that flag, and then the other topics with ${WITHOUT_SCHEMAS}.`,
    );
  return { target, next: found.next };
}

/** @throws ToolError unless the topic has the saved records */
export async function compareSchemas(transfer: Transfer, target: Target): Promise<FoundSchemas> {
  const found = await findSchemas(transfer, target);
  // Compaction can have replaced the last saved records only if they are bookkeeping.
  for (const saved = new SavedRecords(target, found.next); saved.current !== undefined; saved.advance())
    if (!isBookkeeping(saved.current)) throw new ToolError(`${SCHEMAS_TOPIC} has lost records during the restore. Run the command again.`);
  return found;
}

function withoutSignatures(target: Target): Target {
  const claims = new LeaderClaims();
  const ignored = new Set<number>();
  for (const batch of savedBatches(target.file)) for (const record of batch) if (isIgnored(claims, record)) ignored.add(record.offset);
  return { ...target, rewrite: (record) => unsigned(record, ignored.has(record.offset)) };
}

/**
 * A registry that has all saved schemas may have got more since, because those cannot have their IDs.
 * @throws ToolError if the topic has a change from elsewhere, and lacks saved ones
 */
async function findSchemas(transfer: Transfer, target: Target): Promise<FoundSchemas> {
  const saved = new SavedRecords(target);
  const shifts: Shift[] = [];
  let [end, removed] = [0, 0];
  for await (const { offset, record } of recordsOf(transfer, target)) {
    if (saved.current === undefined) break;
    if (!isBookkeeping(record)) {
      const passed = saved.passTo(record);
      if (saved.current === undefined && passed > 0) throw otherSchemas(offset);
      if (saved.current === undefined) break;
      removed += passed;
    }
    end = offset + 1;
    if (!isSame(saved.current, record)) continue;
    const distance = offset - saved.number;
    if (distance !== shifts.at(-1)?.distance) shifts.push({ number: saved.number, distance });
    saved.advance();
  }
  const shifted = (number: number): number => Math.min(end, number + (shifts.findLast((shift) => shift.number <= number)?.distance ?? 0));
  const placedEnd = saved.current === undefined ? end : end + target.end - saved.number;
  return { target: { ...target, end: placedEnd, shifted }, next: saved.number, removed };
}

/** The saved records as the topic must have them. */
class SavedRecords {
  readonly #contents: Contents;
  #number: number;
  /** The rest of a batch, in reverse order. */
  #batch: Content[];

  constructor(target: Target, first: number = 0) {
    this.#contents = new Contents(target);
    this.#number = first;
    this.#batch = this.#contents.batchFrom(first).toReversed();
  }

  get number(): number {
    return this.#number;
  }

  get current(): Content | undefined {
    return this.#batch.at(-1);
  }

  advance(): void {
    this.#batch.pop();
    this.#number++;
    if (this.#batch.length === 0) this.#batch = this.#contents.batchFrom(this.#number).toReversed();
  }

  /** Advances to this record, or to the end. Returns how many of the records on the way are not bookkeeping. */
  passTo(record: Content): number {
    let passed = 0;
    for (; this.current !== undefined && !isSame(this.current, record); this.advance()) if (!isBookkeeping(this.current)) passed++;
    return passed;
  }
}

/** The topic can be the original or an exact copy of it, so its records lose their signatures too. */
async function* recordsOf(transfer: Transfer, { topic, partition }: Target): AsyncGenerator<{ offset: number; record: Content }> {
  const [start = 0] = await offsetsAt(transfer, [{ topic, partition }], 'earliest');
  const [end = 0] = await offsetsAt(transfer, [{ topic, partition }], 'latest');
  const claims = new LeaderClaims();
  for await (const { records } of readRanges(transfer, [{ topic, partition, start, end }]))
    for (const record of records) yield { offset: record.offset, record: unsigned(record, isIgnored(claims, record)) };
}

/** `claims` must get all records, in their order. */
function isIgnored(claims: LeaderClaims, { headers }: Content): boolean {
  const signature = headers.find(({ key }) => key === WRITER_HEADER)?.value ?? null;
  return claims.judge(signature === null ? null : parseWriter(decoder.decode(signature)), null) === 'void';
}

/** An ignored record would count without its signature, so a NOOP takes its place. */
function unsigned({ key, value, timestamp, headers }: Content, isVoid: boolean): Content {
  const others = headers.filter((header) => header.key !== WRITER_HEADER);
  return isVoid ? { key: NOOP_KEY, value: null, timestamp, headers: others } : { key, value, timestamp, headers: others };
}

function isBookkeeping({ key }: Content): boolean {
  return key !== null && bookkeepingKey.test(decoder.decode(key));
}

function otherSchemas(offset: number): ToolError {
  return new ToolError(
    `The registry has a schema or a setting that is not from the backup, at offset ${offset} of ${SCHEMAS_TOPIC}, so the IDs of schemas could clash. Restore to a cluster with an empty registry. If the records need no saved schema, leave the schemas out with ${WITHOUT_SCHEMAS}.`,
  );
}
