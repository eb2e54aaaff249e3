import { resultsOf } from '../src/internal.js';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { deleteAclsApi } from '@millrace/protocol/messages/delete-acls';
import { describeAclsApi } from '@millrace/protocol/messages/describe-acls';
import { expect, test } from 'vitest';
import { type Acl, Admin } from '../src/index.js';

const acl: Acl = {
  resourceType: 'transactional-id',
  resourceName: 'payments',
  patternType: 'prefixed',
  principal: 'User:alice',
  host: '*',
  operation: 'write',
  permission: 'allow',
};
const entry = { principal: 'User:alice', host: '*', operation: 4, permissionType: 3 };
const resource = { resourceType: 5, resourceName: 'payments', patternType: 4 };

function world() {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform });
  return { broker, admin, complete: <T>(call: () => Promise<T>): Promise<T> => simulation.complete(broker.listen().then(call)) };
}

test('creates ACLs, with a result for each', async () => {
  const { broker, admin, complete } = world();
  let received: unknown;
  broker.handle(createAclsApi, (request) => {
    received = request.creations;
    return { throttleTimeMs: 0, results: [0, 54].map((errorCode) => ({ errorCode, errorMessage: null })) };
  });
  const results = await complete(() => resultsOf(admin.createAcls([acl, { ...acl, permission: 'deny' }])));
  const { patternType: resourcePatternType, ...rest } = resource;
  expect(received).toMatchObject([{ ...rest, resourcePatternType, ...entry }, { permissionType: 2 }]);
  expect(results[0]).toEqual({ ...acl, error: null });
  expect(results[1]!.error).toMatchObject({ name: 'SECURITY_DISABLED' });
});

test('finds and deletes ACLs by filters, in which missing members match everything', async () => {
  const { broker, admin, complete } = world();
  const received: unknown[] = [];
  broker.handle(describeAclsApi, (request) => {
    received.push(request);
    return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, resources: [{ ...resource, acls: [entry] }] };
  });
  broker.handle(deleteAclsApi, (request) => {
    received.push(...request.filters);
    const matchingAcls = [{ errorCode: 0, errorMessage: null, ...resource, ...entry }];
    return { throttleTimeMs: 0, filterResults: [{ errorCode: 0, errorMessage: null, matchingAcls }] };
  });
  const filter = { resourceType: 'topic', resourceName: 't', patternType: 'match' } as const;
  const [found, deleted] = await complete(async () => [await admin.describeAcls(), await admin.deleteAcls([filter])] as const);
  expect(found).toEqual([acl]);
  expect(deleted).toEqual([{ filter, error: null, deleted: [acl] }]);
  const everything = { principalFilter: null, hostFilter: null, operation: 1, permissionType: 1 };
  expect(received).toMatchObject([
    { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, ...everything },
    { resourceTypeFilter: 2, resourceNameFilter: 't', patternTypeFilter: 2, ...everything },
  ]);
});
