/** AlterClientQuotas (KIP-546): sets and removes quotas of users, client IDs and IP addresses. */
import { ipQuotas, type Setting, userAndClientQuotas } from '@millrace/config';
import { type ClientQuota, metadataRecord, type MetadataRecord, quotaKey, type QuotaEntityPart } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasRequestEntryData,
  AlterClientQuotasResponse,
} from '@millrace/protocol/messages/alter-client-quotas';
import type { ControllerState } from './controller-state.js';
import type { Decision } from './decision.js';
import { isRefused, type Refused, refused } from './refused.js';

const entityTypes: ReadonlySet<string> = new Set(['user', 'client-id', 'ip']);
const MAX_INT = 2 ** 31 - 1;
const MAX_LONG = 2 ** 63;
/** Kafka tolerates the rounding errors of a double. */
const FRACTION = 1e-6;

type Entity = readonly QuotaEntityPart[];

/** Each entity is changed completely or not at all. */
export function alterClientQuotas(state: ControllerState, request: AlterClientQuotasRequest): Decision<AlterClientQuotasResponse> {
  const records: MetadataRecord[] = [];
  const results = new Map<string, { entity: Entity; result: readonly MetadataRecord[] | Refused }>();
  for (const { entity: parts, ops } of request.entries) {
    const entity = parts.map(({ entityType, entityName }) => ({ entityType, entityName }));
    const key = quotaKey(entity);
    const result = results.has(key)
      ? refused(ErrorCode.INVALID_REQUEST, `Ignoring duplicate entity ${entityText(entity)}`)
      : changesOf(entity, ops, state.image.clientQuotas.get(key));
    results.set(key, { entity, result });
    if (!isRefused(result)) records.push(...result);
  }
  const entries = Array.from(results.values(), ({ entity, result }) => ({
    ...(isRefused(result) ? result : { errorCode: ErrorCode.NONE, errorMessage: null }),
    entity: [...entity],
  }));
  return { records: request.validateOnly ? [] : records, events: [], response: { throttleTimeMs: 0, entries } };
}

function changesOf(
  entity: Entity,
  ops: AlterClientQuotasRequestEntryData['ops'],
  before: ClientQuota | undefined,
): readonly MetadataRecord[] | Refused {
  const allowed = quotasOf(entity);
  if (isRefused(allowed)) return allowed;
  const seen = new Set<string>();
  const records: MetadataRecord[] = [];
  for (const { key, value, remove } of ops) {
    if (seen.has(key)) {
      const message = `Duplicate quota key ${key} not updating quota for this entity ${entityText(entity)}`;
      return refused(ErrorCode.INVALID_REQUEST, message);
    }
    seen.add(key);
    const current = before?.values.get(key);
    if (remove) {
      if (current !== undefined) records.push(metadataRecord('ClientQuotaRecord', 0, { entity: [...entity], key, value: 0, remove }));
      continue;
    }
    const problem = checkValue(allowed, key, value);
    if (problem !== null) return refused(ErrorCode.INVALID_REQUEST, problem);
    if (value !== current) records.push(metadataRecord('ClientQuotaRecord', 0, { entity: [...entity], key, value, remove }));
  }
  return records;
}

function quotasOf(entity: Entity): readonly Setting[] | Refused {
  const invalid = (message: string): Refused => refused(ErrorCode.INVALID_REQUEST, message);
  if (entity.length === 0) return invalid('Invalid empty client quota entity');
  const types = new Set<string>();
  for (const { entityType, entityName } of entity) {
    if (!entityTypes.has(entityType)) return invalid(`Unhandled client quota entity type: ${entityType}`);
    if (types.has(entityType)) return invalid(`Invalid client quota entity, duplicate entity entry ${entityType}`);
    if (entityName === '') return invalid(`Empty ${entityType} not supported`);
    types.add(entityType);
  }
  if (!types.has('ip')) return userAndClientQuotas;
  if (types.size > 1) return invalid('Invalid quota entity combination, IP entity should not be combined with User or ClientId');
  const name = entity[0]?.entityName ?? null;
  return name === null || isAddress(name) ? ipQuotas : invalid(`${name} is not a valid IP or resolvable host.`);
}

/** Kafka also resolves host names. Here each quota is for exactly one address, which cannot change behind its back. */
function isAddress(name: string): boolean {
  if (/^\d+(\.\d+){3}$/.test(name)) return name.split('.').every((byte) => Number(byte) <= 255);
  return name.includes(':') && /^[\da-f:.]+$/i.test(name);
}

function checkValue(allowed: readonly Setting[], key: string, value: number): string | null {
  const type = allowed.find(({ name }) => name === key)?.type;
  if (type === undefined) return `Invalid configuration key ${key}`;
  if (!(value > 0)) return `Quota ${key} must be greater than 0`;
  if (type === 'DOUBLE') return null;
  if (type === 'INT' && value > MAX_INT) return `Proposed value for ${key} is too large for an INT.`;
  if (value > MAX_LONG) return `Proposed value for ${key} is too large for a LONG.`;
  return value % 1 > FRACTION ? `${key} cannot be a fractional value.` : null;
}

function entityText(entity: Entity): string {
  return entity.map(({ entityType, entityName }) => `${entityType}=${entityName ?? '<default>'}`).join(', ');
}
