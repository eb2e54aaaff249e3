import { forbidRealWork } from '@millrace/tests/simulation/real-work.js';
import { warmUp } from '@millrace/tests/simulation/warm-up.js';
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { vi } from 'vitest';

/** Simulated time would race ahead while a module loads, or while Web Crypto computes in another thread. */
export async function prepareTools(): Promise<void> {
  await warmUp();
  await import('../../src/tools/acls.js');
  await import('../../src/tools/can-stop.js');
  await import('../../src/tools/doctor.js');
  await import('../../src/tools/health.js');
  await import('../../src/tools/configs/configs.js');
  await import('../../src/tools/topics/topics.js');
  await import('../../src/tools/cluster-tool.js');
  await import('../../src/tools/log-dirs.js');
  await import('../../src/tools/quorum/metadata-quorum.js');
  await import('../../src/tools/balance/run-goal.js');
  await import('../../src/cli/client-settings.js');
  await import('../../src/cli/connect-admin.js');
  await import('../../src/tools/topics/topic-risk.js');
  await import('@millrace/doctor');
  await import('@millrace/doctor/lockouts');
  forbidRealWork();
  const salted = new Map();
  vi.spyOn(crypto.subtle, 'importKey').mockImplementation((_, bytes) => Promise.resolve(Buffer.from(bytes)));
  vi.spyOn(crypto.subtle, 'digest').mockImplementation((_, bytes) => Promise.resolve(createHash('sha256').update(bytes).digest()));
  vi.spyOn(crypto.subtle, 'sign').mockImplementation((_, key, bytes) => Promise.resolve(createHmac('sha256', key).update(bytes).digest()));
  vi.spyOn(crypto.subtle, 'deriveBits').mockImplementation(({ salt, iterations }, key, bits) => {
    const name = Buffer.concat([key, salt]).toString('hex');
    if (!salted.has(name)) salted.set(name, pbkdf2Sync(key, salt, iterations, bits / 8, 'sha256'));
    return Promise.resolve(salted.get(name));
  });
}
