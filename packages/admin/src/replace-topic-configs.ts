/** Changes the configs of a topic on a service without IncrementalAlterConfigs. AlterConfigs replaces all, so the others are read first. */
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { alterConfigsApi } from '@millrace/protocol/messages/alter-configs';
import { itemError, sendToAny, type AdminContext } from './admin-context.js';
import type { ConfigChange, ConfigChanges } from './alter-configs.js';
import { resourceTypeCode } from './config-resource.js';
import { describeConfigs } from './describe-configs.js';

/** Returns the reason if nothing was changed. A change that another client makes between the two requests is overwritten. */
export async function replaceTopicConfigs(
  context: AdminContext,
  { name: topic, changes }: ConfigChanges,
  validateOnly: boolean,
): Promise<KafkaError | null> {
  const what = `configs of topic '${topic}'`;
  const [described] = await describeConfigs(context, [{ type: 'topic', name: topic }]);
  if (described === undefined) return itemError(ErrorCode.UNKNOWN_SERVER_ERROR, what, 'the response does not contain this topic');
  if (described.error !== null) return described.error;
  const own = described.configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG' || source === 'UNKNOWN');
  const unclear = own.find(
    ({ name, source, isSensitive }) => (isSensitive || source === 'UNKNOWN') && !changes.some((one) => one.name === name),
  );
  if (unclear !== undefined)
    return itemError(
      ErrorCode.UNSUPPORTED_VERSION,
      what,
      `the broker can only replace all configs, which could lose ${unclear.name}. Set that too`,
    );

  const values = new Map(own.map(({ name, value }) => [name, value]));
  for (const change of changes) {
    const current = described.configs.find(({ name }) => name === change.name)?.value ?? '';
    values.set(change.name, changedValue(current, change));
  }
  const configs = Array.from(values, ([name, value]) => ({ name, value })).filter(({ value }) => value !== null);
  const resources = [{ resourceType: resourceTypeCode('topic'), resourceName: topic, configs }];
  const { responses } = await sendToAny(context, alterConfigsApi, { resources, validateOnly }).catch((error: unknown) => {
    if (!isUnsupported(error)) throw error;
    const message = `${what}: the cluster has no API that changes configs. Use the tools of the service that runs it`;
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, message, { cause: error });
  });
  const [result] = responses;
  return itemError(result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, what, result?.errorMessage);
}

export function isUnsupported(error: unknown): boolean {
  return error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION;
}

/** Null restores the default. */
function changedValue(current: string, { operation, value = null }: ConfigChange): string | null {
  if (operation === 'delete') return null;
  if (operation === 'append') return [...new Set([...itemsOf(current), ...itemsOf(value)])].join(',');
  if (operation !== 'subtract') return value;
  const removed = itemsOf(value);
  return itemsOf(current)
    .filter((item) => !removed.includes(item))
    .join(',');
}

function itemsOf(list: string | null): string[] {
  return (list ?? '')
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
