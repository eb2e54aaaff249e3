/** The API versions that a broker supports, and the features of its cluster (ApiVersions). */
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import type { ApiVersionsResponse } from '@millrace/protocol/messages/api-versions';
import type { Api } from './api.js';

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

const METADATA = 3;

export class SupportedVersions {
  readonly #ranges = new Map<number, VersionRange>();
  /** Finalized feature levels by name, such as `metadata.version`. */
  readonly finalizedFeatures: ReadonlyMap<string, VersionRange>;
  /** The levels that this broker supports, by feature name. */
  readonly supportedFeatures: ReadonlyMap<string, VersionRange>;
  readonly finalizedFeaturesEpoch: number;

  constructor(response: Decoded<ApiVersionsResponse>) {
    for (const { apiKey, minVersion, maxVersion } of response.apiKeys) this.#ranges.set(apiKey, { min: minVersion, max: maxVersion });
    this.finalizedFeatures = new Map(
      response.finalizedFeatures.map((feature) => [feature.name, { min: feature.minVersionLevel, max: feature.maxVersionLevel }]),
    );
    this.supportedFeatures = new Map(
      response.supportedFeatures.map((feature) => [feature.name, { min: feature.minVersion, max: feature.maxVersion }]),
    );
    this.finalizedFeaturesEpoch = response.finalizedFeaturesEpoch;
  }

  /** The versions of an API, or undefined if the broker does not support it. */
  range(apiKey: number): VersionRange | undefined {
    return this.#ranges.get(apiKey);
  }

  get ranges(): ReadonlyMap<number, VersionRange> {
    return this.#ranges;
  }

  /** The highest version that both sides support, at most `limit`. @throws KafkaError UNSUPPORTED_VERSION */
  pick(api: Api<unknown, unknown>, where: string, limit: number = api.request.maxVersion): number {
    const range = this.#ranges.get(api.key);
    if (range === undefined) {
      // Every broker supports Metadata, and no controller does.
      const reason =
        api.key === METADATA
          ? 'is a controller, and only brokers support Metadata. Use the address of a broker'
          : `does not support ${api.name}`;
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `${where} ${reason}`);
    }
    const version = Math.min(api.request.maxVersion, limit, range.max);
    if (version < range.min || version < api.request.minVersion) {
      throw new KafkaError(
        ErrorCode.UNSUPPORTED_VERSION,
        `${where} supports ${api.name} v${range.min} to v${range.max}, but this client requires v${api.request.minVersion} to v${Math.min(api.request.maxVersion, limit)}`,
      );
    }
    return version;
  }
}
