/** The admin calls that read and replace settings. */
import type { Api } from '@millrace/network-client';
import type { Decoded } from '@millrace/protocol';
import { alterConfigsApi } from '@millrace/protocol/messages/alter-configs';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { checkConstant, checkFilledList, checkList, checkName, checkText } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { ConfigResourceTypes, ConfigSource } from '../constants.js';
import { KafkaJSBrokerNotFound } from '../errors.js';
import { throwIfRefused } from '../translate-error.js';
import type { Admin, DescribeConfigResponse, IResourceConfigEntry } from '../types/admin.js';

interface Resource {
  readonly resourceType: ConfigResourceTypes;
  readonly resourceName: string;
}

export async function describeConfigs(
  link: ClusterLink,
  { resources, includeSynonyms }: Parameters<Admin['describeConfigs']>[0],
): Promise<Omit<DescribeConfigResponse, 'throttleTime'>> {
  checkFilledList('describeConfigs: resources', resources);
  const wanted = resources.map((resource) => {
    const named = checkedResource('describeConfigs', resource);
    checkList('describeConfigs: configNames', resource.configNames ?? []);
    return { ...named, configurationKeys: resource.configNames?.length ? resource.configNames : null };
  });
  const responses = await toOwners(link, describeConfigsApi, wanted, (own) => ({
    resources: own,
    includeSynonyms: Boolean(includeSynonyms),
  }));
  // A message and a value can be null, as in kafkajs, whose types say string.
  return {
    resources: responses
      .flatMap(({ results }) => results)
      .map(({ errorCode, errorMessage, resourceType, resourceName, configs }) => {
        throwIfRefused(errorCode, `describeConfigs of '${resourceName}'`, errorMessage);
        const configEntries = configs.map(({ name, value, readOnly, configSource, isSensitive, synonyms }) => ({
          configName: name,
          configValue: value!,
          readOnly,
          isDefault: configSource === ConfigSource.DEFAULT_CONFIG,
          configSource,
          isSensitive,
          configSynonyms: synonyms.map((one) => ({ configName: one.name, configValue: one.value!, configSource: one.source })),
        }));
        return { errorCode, errorMessage: errorMessage!, resourceType, resourceName, configEntries };
      }),
  };
}

export async function alterConfigs(link: ClusterLink, { resources, validateOnly }: Parameters<Admin['alterConfigs']>[0]): Promise<object> {
  checkFilledList('alterConfigs: resources', resources);
  const wanted = resources.map((resource) => ({
    ...checkedResource('alterConfigs', resource),
    configs: checkedEntries('alterConfigs: configEntries', resource.configEntries),
  }));
  const results = await toOwners(link, alterConfigsApi, wanted, (own) => ({ resources: own, validateOnly: Boolean(validateOnly) }));
  return {
    resources: results
      .flatMap(({ responses }) => responses)
      .map(({ errorCode, errorMessage, resourceType, resourceName }) => {
        throwIfRefused(errorCode, `alterConfigs of '${resourceName}'`, errorMessage);
        return { errorCode, errorMessage, resourceType, resourceName };
      }),
  };
}

export function checkedEntries(place: string, entries: readonly IResourceConfigEntry[]): IResourceConfigEntry[] {
  checkList(place, entries);
  return entries.map((entry, index) => {
    checkText(`${place}[${index}].name`, entry?.name);
    checkText(`${place}[${index}].value`, entry.value);
    return { name: entry.name, value: entry.value };
  });
}

function checkedResource(call: string, { type, name }: { type: ConfigResourceTypes; name: string }): Resource {
  checkConstant(`${call}: type`, type, ConfigResourceTypes);
  checkName(`${call}: name`, name);
  return { resourceType: type, resourceName: name };
}

/** Only a broker itself knows its settings. Any broker knows those of a topic. */
function toOwners<Item extends Resource, Request, Response>(
  link: ClusterLink,
  api: Api<Request, Response>,
  items: readonly Item[],
  request: (items: Item[]) => Request,
): Promise<Decoded<Response>[]> {
  const ownerOf = ({ resourceType, resourceName }: Resource): string | null =>
    resourceType === ConfigResourceTypes.BROKER || resourceType === ConfigResourceTypes.BROKER_LOGGER ? resourceName : null;
  const responses = [...new Set(items.map(ownerOf))].map(async (owner) => {
    const message = request(items.filter((item) => ownerOf(item) === owner));
    if (owner === null) return link.call(({ client }) => client.sendToAny(api, message));
    const response = await link.call(async ({ client }) => {
      const broker = (await client.metadata.refresh()).brokers.get(Number(owner));
      return broker && client.send(broker, api, message);
    });
    if (response === undefined) throw new KafkaJSBrokerNotFound(`${api.name}: the cluster has no running broker with the ID ${owner}`);
    return response;
  });
  return Promise.all(responses);
}
