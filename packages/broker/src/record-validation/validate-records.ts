/** Validates the records of a batch against their schemas before it is appended, for topics that require it (KIP-467). */
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { ErrorCode, MAX_LISTED_RECORDS, ProtocolError, RecordReader, type RecordView } from '@millrace/protocol/internal';
import { decompressTask } from '@millrace/storage';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import type { RecordPart, RecordProblem, RecordValidator } from './record-validator.js';

export interface RecordsRefused {
  readonly errorCode: number;
  readonly errorMessage: string;
  readonly recordErrors: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string }[];
}

interface Rule {
  readonly part: RecordPart;
  readonly strategy: string | undefined;
}

const parts: readonly RecordPart[] = ['key', 'value'];

interface Validation {
  readonly validator: RecordValidator;
  readonly topic: string;
  readonly rules: readonly Rule[];
  readonly maxDecompressedBytes: number;
}

/** Checking a record against its schema takes some microseconds. */
const RECORDS_PER_STEP = 64;

interface ValidationParts {
  readonly platform: Platform;
  readonly image: MetadataImage;
  readonly dynamicConfig: DynamicConfig;
  readonly recordValidator: RecordValidator | null;
}

/**
 * Returns null if the batch is valid or the topic requires no validation. Damaged batches are left to the append, which reports
 * them better.
 */
export function validateRecords(node: ValidationParts, topic: string, batch: Uint8Array): RecordsRefused | null {
  const validation = validationOf(node, topic);
  if (validation === null || 'errorCode' in validation) return validation;
  try {
    const steps = checkAll(validation, new RecordReader(batch, { maxDecompressedBytes: validation.maxDecompressedBytes }));
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value;
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/** The last validation of a large batch by each validator. */
const largeValidations = new WeakMap<RecordValidator, Promise<unknown>>();

/** As `validateRecords`, for a batch that is large after decompression. The event loop is free meanwhile. */
export async function validateLargeRecords(node: ValidationParts, topic: string, batch: Uint8Array): Promise<RecordsRefused | null> {
  const validation = validationOf(node, topic);
  if (validation === null || 'errorCode' in validation) return validation;
  const { validator, maxDecompressedBytes } = validation;
  // One after the other, because each can need 128 MiB.
  const earlier = largeValidations.get(validator) ?? Promise.resolve();
  const validated = earlier.then(async () => {
    const plain = await node.platform.compute.run(decompressTask, { batch, maxDecompressedBytes });
    return plain === null ? null : node.platform.timers.runStepped(checkAll(validation, new RecordReader(plain, { checkCrcs: false })));
  });
  largeValidations.set(
    validator,
    validated.catch(() => {}),
  );
  try {
    return await validated;
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/** Returns null if the topic requires no validation, and an error if it is impossible. */
function validationOf(node: ValidationParts, topic: string): Validation | RecordsRefused | null {
  const rules = rulesOf(node.image, topic);
  if (rules.length === 0) return null;
  const { recordValidator: validator } = node;
  if (validator === null)
    return refused(
      ErrorCode.INVALID_CONFIG,
      `Topic ${topic} requires schema validation, but this broker has no schema registry. Set confluent.schema.registry.url.`,
    );
  const settings = node.image.configValues(ConfigResourceType.TOPIC, topic);
  const maxDecompressedBytes = Number(
    settings.get('max.decompressed.message.bytes') ?? node.dynamicConfig.broker.int('max.decompressed.message.bytes'),
  );
  return { validator, topic, rules, maxDecompressedBytes };
}

/** The settings of an image never change, and every batch needs the rules of its topic. */
const knownRules = new WeakMap<MetadataImage, Map<string, Rule[]>>();

function rulesOf(image: MetadataImage, topic: string): Rule[] {
  let byTopic = knownRules.get(image);
  if (byTopic === undefined) knownRules.set(image, (byTopic = new Map()));
  let rules = byTopic.get(topic);
  if (rules === undefined) {
    const settings = image.configValues(ConfigResourceType.TOPIC, topic);
    rules = parts
      .filter((part) => settings.get(`confluent.${part}.schema.validation`)?.toLowerCase() === 'true')
      .map((part) => ({ part, strategy: settings.get(`confluent.${part}.subject.name.strategy`) }));
    byTopic.set(topic, rules);
  }
  return rules;
}

function* checkAll({ validator, topic, rules }: Validation, reader: RecordReader): Generator<void, RecordsRefused | null, void> {
  if (!reader.nextBatch() || reader.isControl) return null;
  const recordErrors: { batchIndex: number; batchIndexErrorMessage: string }[] = [];
  let refusedCount = 0;
  let batchIndex = 0;
  for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord(), batchIndex++) {
    const problem = firstProblem(validator, topic, rules, record);
    if (problem === 'later')
      return refused(ErrorCode.REQUEST_TIMED_OUT, `The schemas of topic ${topic} are being fetched from the registry. Retry.`);
    if (problem !== null && refusedCount++ < MAX_LISTED_RECORDS) recordErrors.push({ batchIndex, batchIndexErrorMessage: problem.problem });
    if (batchIndex % RECORDS_PER_STEP === 0) yield;
  }
  if (recordErrors.length === 0) return null;
  return {
    errorCode: ErrorCode.INVALID_RECORD,
    errorMessage: `${refusedCount} of ${batchIndex} records do not match their schemas: ${recordErrors[0]?.batchIndexErrorMessage}`,
    recordErrors,
  };
}

/** A null key or value has no schema, so tombstones are always valid. */
function firstProblem(
  validator: RecordValidator,
  topic: string,
  rules: readonly Rule[],
  record: RecordView,
): RecordProblem | 'later' | null {
  for (const { part, strategy } of rules) {
    const bytes = record[part];
    const problem = bytes === null ? null : validator.check(topic, part, bytes, record.headers, strategy);
    if (problem !== null) return problem;
  }
  return null;
}

function refused(errorCode: number, errorMessage: string): RecordsRefused {
  return { errorCode, errorMessage, recordErrors: [] };
}
