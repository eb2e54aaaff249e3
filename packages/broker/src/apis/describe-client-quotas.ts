/** DescribeClientQuotas (KIP-546): lists the quotas whose entities match all filters. */
import { AclOperation, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import {
  describeClientQuotasApi,
  type DescribeClientQuotasRequest,
  type DescribeClientQuotasResponse,
} from '@millrace/protocol/messages/describe-client-quotas';
import { onCluster } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';

const EXACT = 0;
const DEFAULT = 1;
const ANY = 2;
const types = ['user', 'client-id', 'ip'];

/** The wanted name by entity type; null for the default, undefined for any name. */
type Filter = ReadonlyMap<string, string | null | undefined>;

export const describeClientQuotas: AnyHandler = handler(describeClientQuotasApi, {
  permission: onCluster(AclOperation.DESCRIBE_CONFIGS, (errorCode) => refuse(errorCode, null)),
  handle({ image }, { components, strict }): DescribeClientQuotasResponse {
    try {
      const filter = filterOf(components);
      const entries = [...image.clientQuotas.values()].filter(({ entity }) => {
        if (strict && entity.length !== filter.size) return false;
        const names = new Map(entity.map(({ entityType, entityName }) => [entityType, entityName]));
        return [...filter].every(([type, name]) => names.has(type) && (name === undefined || names.get(type) === name));
      });
      return {
        throttleTimeMs: 0,
        errorCode: ErrorCode.NONE,
        errorMessage: '',
        entries: entries.map(({ entity, values }) => ({
          entity: [...entity],
          values: Array.from(values, ([key, value]) => ({ key, value })),
        })),
      };
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      return refuse(error.code, error.message);
    }
  },
});

function refuse(errorCode: number, errorMessage: string | null): DescribeClientQuotasResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage, entries: null };
}

function filterOf(components: DescribeClientQuotasRequest['components']): Filter {
  const filter = new Map<string, string | null | undefined>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') throw invalid('Invalid empty entity type.');
    if (filter.has(entityType)) throw invalid(`Entity type ${entityType} cannot appear more than once in the filter.`);
    if (!types.includes(entityType)) throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `Unsupported entity type ${entityType}`);
    if (matchType !== EXACT && matchType !== DEFAULT && matchType !== ANY) throw invalid(`Unknown match type ${matchType}`);
    if (matchType === EXACT && match === null) throw invalid('Request specified MATCH_TYPE_EXACT, but set match string to null.');
    if (matchType !== EXACT && match !== null) {
      const name = matchType === DEFAULT ? 'MATCH_TYPE_DEFAULT' : 'MATCH_TYPE_SPECIFIED';
      throw invalid(`Request specified ${name}, but also specified a match string.`);
    }
    filter.set(entityType, matchType === ANY ? undefined : match);
  }
  if (filter.has('ip') && filter.size > 1) {
    throw invalid(
      'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.',
    );
  }
  return filter;
}

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message);
}
