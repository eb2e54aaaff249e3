/**
 * A registry claims its topic with a NOOP record when it starts, so the topic of a new cluster is not empty. The saved records follow
 * these claims. Readers ignore a record that is signed with an older claim than the last, so the saved signatures get higher epochs.
 */
import { parseWriter, WRITER_HEADER, writerText, type Writer } from '@millrace/schema-registry/internal/leader-claims';
import { SCHEMAS_TOPIC } from './manifest.js';
import { savedBatches } from './partition-file.js';
import { readRanges } from './read-ranges.js';
import type { Content } from './record-writer.js';
import type { Target } from './restore-partition.js';
import { offsetsAt, type Transfer } from './transfer.js';

const decoder = new TextDecoder();

/** Returns the target as it is, unless it is a topic of a registry that begins with claims which the backup does not have. */
export async function afterRegistryClaims(transfer: Transfer, target: Target): Promise<Target> {
  if (target.topic !== SCHEMAS_TOPIC) return target;
  const claims = await leadingClaims(transfer, target);
  if (claims.length === 0) return target;
  const base = claims.at(-1)!.offset + 1;
  const epochs = claims.reduce((highest, { headers }) => Math.max(highest, writerOf(headers)?.epoch ?? 0), 0);
  const rewrite = (record: Content): Content => withLaterEpoch(record, epochs);
  return { ...target, start: base, base, end: base + target.file.saved.records, rewrite };
}

/** They end before the records of an interrupted restore. */
async function leadingClaims(transfer: Transfer, target: Target): Promise<(Content & { readonly offset: number })[]> {
  const savedClaims = new Set<string>();
  for (const batch of savedBatches(target.file)) for (const record of batch) if (isClaim(record)) savedClaims.add(identityOf(record));
  const [[start = 0], [end = 0]] = [await offsetsAt(transfer, [target], 'earliest'), await offsetsAt(transfer, [target], 'latest')];
  const claims = [];
  for await (const { records } of readRanges(transfer, [{ topic: target.topic, partition: target.partition, start, end }]))
    for (const record of records) {
      if (!isClaim(record) || savedClaims.has(identityOf(record))) return claims;
      claims.push(record);
    }
  return claims;
}

function isClaim({ key }: Content): boolean {
  return key !== null && /^\{"keytype":"NOOP"[,}]/.test(decoder.decode(key));
}

/** A restore changes neither part. Other registries do not sign their records, and two can start in the same millisecond. */
function identityOf({ timestamp, headers }: Content): string {
  return `${timestamp} ${writerOf(headers)?.name ?? ''}`;
}

function writerOf(headers: Content['headers']): Writer | null {
  const signature = headers.find(({ key }) => key === WRITER_HEADER)?.value ?? null;
  return signature === null ? null : parseWriter(decoder.decode(signature));
}

function withLaterEpoch(record: Content, epochs: number): Content {
  const writer = writerOf(record.headers);
  if (writer === null) return record;
  const signature = { key: WRITER_HEADER, value: Buffer.from(writerText({ ...writer, epoch: writer.epoch + epochs })) };
  const { key, value, timestamp, headers } = record;
  return { key, value, timestamp, headers: headers.map((header) => (header.key === WRITER_HEADER ? signature : header)) };
}
