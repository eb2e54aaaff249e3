/** Versions of APIs, and levels of features (KIP-584): those that brokers support and those in force. */
import { MILLRACE_VERSION } from '@millrace/config/version';
import { SupportedVersions, type VersionRange } from '@millrace/network-client';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { updateFeaturesApi, type UpdateFeaturesRequest } from '@millrace/protocol/messages/update-features';
import { retry, sendToController, itemError, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

const upgradeTypes = { upgrade: 1, 'safe-downgrade': 2, 'unsafe-downgrade': 3 } as const;

export interface FeatureMetadata {
  readonly supported: ReadonlyMap<string, VersionRange>;
  readonly finalized: ReadonlyMap<string, VersionRange>;
  /** Increases with each change; -1 if unknown. */
  readonly finalizedEpoch: number;
}

export async function describeFeatures(context: AdminContext, nodeId?: number): Promise<FeatureMetadata> {
  const view = await retry(context, 'Metadata', () => context.client.metadata.refresh());
  // The connection may have begun with an older version of ApiVersions, whose response leaves out the features that can be disabled.
  const software = { clientSoftwareName: 'millrace', clientSoftwareVersion: MILLRACE_VERSION };
  const response = await context.client.send(nodeId ?? [...view.brokers.keys()][0]!, apiVersionsApi, software);
  throwIfError(response.errorCode, 'ApiVersions');
  const supported = new SupportedVersions(response);
  return {
    supported: supported.supportedFeatures,
    finalized: supported.finalizedFeatures,
    finalizedEpoch: supported.finalizedFeaturesEpoch,
  };
}

export interface FeatureUpdate {
  readonly feature: string;
  /** 0 disables the feature. */
  readonly level: number;
  /** Default 'upgrade'. */
  readonly type?: keyof typeof upgradeTypes | undefined;
}

/** Since version 2 of the API, brokers apply all updates or none, and a failure concerns the whole request. */
export async function updateFeatures(
  context: AdminContext,
  updates: readonly FeatureUpdate[],
  options: { validateOnly?: boolean } = {},
): Promise<(ItemResult & { readonly feature: string })[]> {
  const message = (version: number): UpdateFeaturesRequest => ({
    timeoutMs: context.client.settings.requestTimeoutMs,
    featureUpdates: updates.map(({ feature, level, type = 'upgrade' }) => ({
      feature,
      maxVersionLevel: level,
      ...(version === 0 ? { allowDowngrade: type !== 'upgrade' } : { upgradeType: upgradeTypes[type] }),
    })),
    ...(version === 0 ? {} : { validateOnly: options.validateOnly === true }),
  });
  const response = await sendToController(context, updateFeaturesApi, message, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, 'UpdateFeatures', response.errorMessage);
  if (response.results.length === 0) return updates.map(({ feature }) => ({ feature, error: null }));
  return response.results.map(({ feature, errorCode, errorMessage }) => ({
    feature,
    error: itemError(errorCode, `feature '${feature}'`, errorMessage),
  }));
}

export async function apiVersions(context: AdminContext, nodeId: number): Promise<ReadonlyMap<number, VersionRange>> {
  return retry(context, `ApiVersions of broker ${nodeId}`, async () => {
    if (!context.client.metadata.view.brokers.has(nodeId)) await context.client.metadata.refresh();
    return (await context.client.connection(nodeId)).supported.ranges;
  });
}
