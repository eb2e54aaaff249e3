/** AlterClientQuotas (KIP-546): sets and removes quotas. */
import { AclOperation } from '@millrace/protocol/internal';
import {
  alterClientQuotasApi,
  type AlterClientQuotasRequest,
  type AlterClientQuotasResponse,
} from '@millrace/protocol/messages/alter-client-quotas';
import { onCluster } from '../access/guard.js';
import { byKey, change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const alterClientQuotas: ControllerHandler = controllerHandler(alterClientQuotasApi, {
  permission: onCluster(AclOperation.ALTER_CONFIGS, refuse),
  decide: (controller, request) => controller.alterClientQuotas(request),
  refuse,
  changes(request, { entries }) {
    const nameOf = ({ entity }: Pick<AlterClientQuotasRequest['entries'][number], 'entity'>): string =>
      entity
        .map(({ entityType, entityName }) => `${entityType}:${entityName ?? '<default>'}`)
        .toSorted()
        .join();
    const requested = byKey(request.entries, nameOf);
    return entries.map((result) => {
      const quotas = (requested.get(nameOf(result))?.ops ?? []).map(({ key, value, remove }) => [key, remove ? null : value]);
      return change('change quotas', result, { entity: nameOf(result), quotas: Object.fromEntries(quotas) });
    });
  },
});

function refuse(errorCode: number, { entries }: AlterClientQuotasRequest): AlterClientQuotasResponse {
  return { throttleTimeMs: 0, entries: entries.map(({ entity }) => ({ errorCode, errorMessage: null, entity })) };
}
