/**
 * A further process of version 0.3 inherits no dynamic settings, and its registration names no machine. Where inheriting would delete more of
 * its records, it stores its values under its own ID. It does so before it registers again, so a crash repeats the step, and any controller will do.
 */
import { type BrokerConfig, topicConfig, topicTable, withDynamicSettings } from '@millrace/config';
import { ConfigResourceType, machineIdOf, type MetadataImage } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, errorName, isRetriable } from '@millrace/protocol/internal';
import { incrementalAlterConfigsApi } from '@millrace/protocol/messages/incremental-alter-configs';
import type { ControllerChannel } from '../metadata/controller-channel.js';
import { StartError } from '../start-error.js';
import { inheritedSettings } from '../dynamic-config/inherited-settings.js';

const SET = 0;
const RETRY_MS = 100;
const limits = ['retention.ms', 'retention.bytes', 'delete.retention.ms', 'min.compaction.lag.ms', 'max.compaction.lag.ms'];

interface KeptSetting {
  readonly name: string;
  readonly value: string;
}

/** Empty except at the first start of such a process. */
export function retentionToKeep(config: BrokerConfig, image: MetadataImage): KeptSetting[] {
  const registered = image.brokers.get(config.nodeId);
  const inherited = inheritedSettings(config, image);
  if (inherited.size === 0 || registered === undefined || machineIdOf(registered) !== config.nodeId) return [];
  const own = image.configValues(ConfigResourceType.BROKER, String(config.nodeId));
  const all = image.configValues(ConfigResourceType.BROKER, '');
  const before = topicConfig({}, withDynamicSettings(config, own, all).config);
  const after = topicConfig({}, withDynamicSettings(config, new Map([...inherited, ...own]), all).config);
  const names = limits.filter((name) => limitOf(after.text(name)) < limitOf(before.text(name)));
  if (after.list('cleanup.policy').some((policy) => !before.list('cleanup.policy').includes(policy))) names.push('cleanup.policy');
  return names.map((name) => ({ name: topicTable.get(name)!.serverSynonyms![0]!.name, value: before.text(name)! }));
}

/** @throws StartError if the controller does not store the settings */
export async function keepRetention(
  { clock, timers }: Platform,
  config: BrokerConfig,
  channel: ControllerChannel,
  settings: readonly KeptSetting[],
): Promise<void> {
  const configs = settings.map((setting) => ({ ...setting, configOperation: SET }));
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: String(config.nodeId), configs }];
  const deadline = clock.monotonic() + config.int('initial.broker.registration.timeout.ms');
  const failure = (reason: string): StartError =>
    new StartError(
      `Broker ${config.nodeId} must keep ${settings.map(({ name, value }) => `${name}=${value}`).join(', ')}, because the dynamic settings of ` +
        `its machine would delete records. Storing that failed: ${reason}`,
    );
  for (;;) {
    const { responses } = await channel
      .send(incrementalAlterConfigsApi, { resources, validateOnly: false }, Math.max(1, deadline - clock.monotonic()))
      .catch((error: unknown) => {
        throw failure(String(error));
      });
    const { errorCode, errorMessage } = responses[0]!;
    if (errorCode === ErrorCode.NONE) return;
    if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      throw failure("the broker's user needs AlterConfigs on the cluster, or a place in the controllers' super.users");
    if (!isRetriable(errorCode) || clock.monotonic() >= deadline) throw failure(errorMessage ?? errorName(errorCode));
    await sleep(timers, RETRY_MS);
  }
}

function limitOf(text: string | null): number {
  return Number(text) < 0 ? Infinity : Number(text);
}
