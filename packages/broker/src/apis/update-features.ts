/** UpdateFeatures (KIP-584): changes the finalized levels of features. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { updateFeaturesApi, type UpdateFeaturesResponse } from '@millrace/protocol/messages/update-features';
import { onCluster } from '../access/guard.js';
import { byKey, change, type ItemResult } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const updateFeatures: ControllerHandler = controllerHandler(updateFeaturesApi, {
  permission: onCluster(AclOperation.ALTER, refuse),
  decide: (controller, request, { apiVersion }) => controller.updateFeatures(request, apiVersion),
  refuse,
  changes({ featureUpdates }, response) {
    const results = byKey(response.results ?? [], ({ feature }) => feature);
    const resultOf = (feature: string): ItemResult => (response.errorCode === ErrorCode.NONE ? (results.get(feature) ?? {}) : response);
    return featureUpdates.map(({ feature, maxVersionLevel }) =>
      change('set feature', resultOf(feature), { feature, featureLevel: maxVersionLevel }),
    );
  },
});

function refuse(errorCode: number): UpdateFeaturesResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage: null, results: [] };
}
