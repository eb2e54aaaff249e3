import { startCluster } from '@millrace/broker';
import { describe } from 'vitest';
import { clusterProperties } from './demo.js';
import { testOperations } from './operations.js';

describe('on three nodes during a leader change', () => {
  const properties = { ...clusterProperties, 'default.replication.factor': 3, 'share.coordinator.state.topic.num.partitions': 1 };
  testOperations(() => startCluster({ nodes: 3, logLevel: 'silent', properties }));
});
