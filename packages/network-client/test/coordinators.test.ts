import { expect, test } from 'vitest';
import { Coordinators, MAX_COORDINATORS, type SendToAny } from '../src/coordinators.js';

test('remembers the coordinators of a limited number of groups', async () => {
  let requests = 0;
  const response = { coordinators: [{ errorCode: 0, nodeId: 1, host: 'broker', port: 9092 }] };
  // Only the fields that are read.
  const coordinators = new Coordinators((() => (requests++, Promise.resolve(response))) as SendToAny);
  for (let group = 0; group <= MAX_COORDINATORS; group++) await coordinators.find('group', String(group));
  requests = 0;
  await coordinators.find('group', '1');
  expect(requests).toBe(0);
  await coordinators.find('group', '0');
  expect(requests).toBe(1);
});
