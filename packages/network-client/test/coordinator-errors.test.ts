import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { Coordinators } from '../src/coordinators.js';

test('names the cause if a broker sends only an error code', async () => {
  const coordinators = new Coordinators(async () => ({
    coordinators: [{ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null }],
  }));
  await expect(coordinators.find('group', 'g')).rejects.toThrow(/^FindCoordinator of group 'g': .*coordinator/i);
});
