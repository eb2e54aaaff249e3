import { ConfigResourceType } from '@millrace/metadata';
import { AclOperation } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { mayAlterConfigs } from '../../src/apis/shared/config-refusals.js';

test.each([
  ['CLUSTER_ACTION', 'BROKER_LOGGER', 'controller', true],
  ['ALTER_CONFIGS', 'BROKER_LOGGER', 'controller', true],
  ['DESCRIBE', 'BROKER_LOGGER', 'controller', false],
  ['CLUSTER_ACTION', 'BROKER_LOGGER', 'broker', false],
  ['CLUSTER_ACTION', 'BROKER', 'controller', false],
] as const)('%s allows changing a %s on a %s: %s', (granted, type, listenerKind, isAllowed) => {
  const access = { allowsOnCluster: (operation: number) => operation === AclOperation[granted] };
  const resources = [{ resourceType: ConfigResourceType[type], resourceName: '1' }];
  expect(mayAlterConfigs(access as never, { resources }, { listenerKind } as never) === null).toBe(isAllowed);
});
