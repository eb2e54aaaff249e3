/** Client quotas (KIP-546): limits for users, client ids and IP addresses. */
import { alterClientQuotasApi } from '@millrace/protocol/messages/alter-client-quotas';
import { describeClientQuotasApi } from '@millrace/protocol/messages/describe-client-quotas';
import { sendToAny, itemError, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

const EXACT_NAME = 0;
const THE_DEFAULT = 1;
const ANY_NAME = 2;

export type QuotaEntityType = 'user' | 'client-id' | 'ip';

/** A user, a client id, both, or an IP address. Null stands for the default of that type. */
export type QuotaEntity = Readonly<Partial<Record<QuotaEntityType, string | null>>>;

export interface QuotaFilter {
  readonly type: QuotaEntityType;
  /** Null matches the default of the type. Without a name, every entity of the type matches. */
  readonly name?: string | null | undefined;
}

export interface EntityQuotas {
  readonly entity: QuotaEntity;
  /** By quota name, such as `producer_byte_rate`. */
  readonly quotas: ReadonlyMap<string, number>;
}

export interface QuotaChanges {
  readonly entity: QuotaEntity;
  /** By quota name. Null removes the quota. */
  readonly quotas: Readonly<Record<string, number | null>>;
}

/** With `strict`, the default, an entity must have exactly the parts of the filters. An empty list of filters matches every entity. */
export async function describeClientQuotas(
  context: AdminContext,
  filters: readonly QuotaFilter[],
  options: { strict?: boolean } = {},
): Promise<EntityQuotas[]> {
  const response = await sendToAny(context, describeClientQuotasApi, {
    components: filters.map(({ type: entityType, name }) => ({
      entityType,
      matchType: name === undefined ? ANY_NAME : name === null ? THE_DEFAULT : EXACT_NAME,
      match: name ?? null,
    })),
    strict: filters.length > 0 && options.strict !== false,
  });
  throwIfError(response.errorCode, 'DescribeClientQuotas', response.errorMessage);
  return (response.entries ?? []).map(({ entity, values }) => ({
    entity: entityOf(entity),
    quotas: new Map(values.map(({ key, value }) => [key, value])),
  }));
}

/** The broker applies all changes of an entity or none. */
export async function alterClientQuotas(
  context: AdminContext,
  changes: readonly QuotaChanges[],
  options: { validateOnly?: boolean } = {},
): Promise<({ readonly entity: QuotaEntity } & ItemResult)[]> {
  const response = await sendToAny(context, alterClientQuotasApi, {
    entries: changes.map(({ entity, quotas }) => ({
      entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
      ops: Object.entries(quotas).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
    })),
    validateOnly: options.validateOnly === true,
  });
  return response.entries.map(({ entity: parts, errorCode, errorMessage }) => {
    const entity = entityOf(parts);
    return { entity, error: itemError(errorCode, `quotas of ${entityText(entity)}`, errorMessage) };
  });
}

function entityOf(parts: readonly { readonly entityType: string; readonly entityName: string | null }[]): QuotaEntity {
  return Object.fromEntries(parts.map(({ entityType, entityName }) => [entityType, entityName]));
}

function entityText(entity: QuotaEntity): string {
  return Object.entries(entity)
    .map(([type, name]) => (name === null ? `the default ${type}` : `${type} '${name}'`))
    .join(', ');
}
