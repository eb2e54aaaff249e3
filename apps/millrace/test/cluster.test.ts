import { describe, expect, test } from 'vitest';
import { clusterAddress } from '../src/cli/cluster.js';
import { fakeIo } from './fake-io.js';

describe('the address of the cluster', () => {
  const environment = { MILLRACE_BOOTSTRAP_SERVERS: 'env:1' };

  test.each([
    ['flag:1', { 'bootstrap.servers': 'file:1' }, environment, 'flag:1'],
    [undefined, { 'bootstrap.servers': 'file:1' }, environment, 'file:1'],
    [undefined, {}, environment, 'env:1'],
    [undefined, {}, {}, '127.0.0.1:9092'],
    [undefined, {}, { MILLRACE_BOOTSTRAP_SERVERS: '' }, '127.0.0.1:9092'],
  ])('is taken from the flag, the properties, the environment or the default: %j %j %j', (flag, properties, variables, servers) => {
    expect(clusterAddress({ bootstrapServer: flag }, properties, fakeIo({ environment: variables })).servers).toBe(servers);
  });
});
