/** Who may read and change the settings of a resource. */
import { ConfigResourceType } from '@millrace/metadata';
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type { AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import { type GuardContext, type Screened, split } from '../../access/guard.js';
import type { Access } from '../../access/node-authorizer.js';

interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

export function mayAlterConfigs<Request extends { resources: ConfigResource[] }>(
  access: Access,
  request: Request,
  { listenerKind }: GuardContext,
): Screened<Request, AlterConfigsResponse> | null {
  // Apache Kafka requires ClusterAction for the log levels of a controller. AlterConfigs is enough too, as it is on a broker.
  const isGranted = ({ resourceType }: ConfigResource): boolean =>
    listenerKind === 'controller' &&
    resourceType === ConfigResourceType.BROKER_LOGGER &&
    access.allowsOnCluster(AclOperation.CLUSTER_ACTION, false);
  const { allowed, results } = checkResources(access, AclOperation.ALTER_CONFIGS, request.resources, isGranted);
  if (results.length === 0) return null;
  return {
    request: allowed.length === 0 ? null : { ...request, resources: allowed },
    complete: (response) => ({ throttleTimeMs: 0, responses: [...(response?.responses ?? []), ...results] }),
  };
}

export function refusedConfigs(errorCode: number, { resources }: { resources: ConfigResource[] }): AlterConfigsResponse {
  const responses = resources.map(({ resourceType, resourceName }) => ({ errorCode, errorMessage: null, resourceType, resourceName }));
  return { throttleTimeMs: 0, responses };
}

export function checkResources<Resource extends ConfigResource>(
  access: Access,
  operation: number,
  resources: readonly Resource[],
  isGranted: (resource: Resource) => boolean = () => false,
): { allowed: Resource[]; results: AlterConfigsResponse['responses'] } {
  const errors = new Map(resources.map((resource) => [resource, isGranted(resource) ? null : configError(access, operation, resource)]));
  const { allowed, denied: refused } = split(resources, (resource) => errors.get(resource) === null);
  const results = refused.map((resource) => {
    const errorCode = errors.get(resource) ?? ErrorCode.NONE;
    return { errorCode, errorMessage: errorMessage(errorCode), resourceType: resource.resourceType, resourceName: resource.resourceName };
  });
  return { allowed, results };
}

/** Null if the client may do this to the settings of a resource. */
function configError(access: Access, operation: number, { resourceType, resourceName }: ConfigResource): ErrorCode | null {
  if (resourceType === ConfigResourceType.TOPIC) {
    return access.allows(operation, AclResourceType.TOPIC, resourceName) ? null : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }
  if (resourceType === ConfigResourceType.GROUP) {
    return access.allows(operation, AclResourceType.GROUP, resourceName) ? null : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  return access.allowsOnCluster(operation) ? null : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}
