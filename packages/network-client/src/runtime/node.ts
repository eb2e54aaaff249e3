/** Clients in Node.js, Bun and Deno. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type * as Crypto from 'node:crypto';
import { channel } from 'node:diagnostics_channel';
import { setImmediate } from 'node:timers';
import { fileURLToPath } from 'node:url';
import { nodeLogger, nodePlatform } from '@millrace/platform';
import { scramMechanisms } from '@millrace/protocol/internal/sasl-clients';
import type { Runtime } from './runtime.js';

/** They share one listener, because Node.js warns of a leak at eleven. */
const lastWorks = new Set<() => void>();

/** An import would slow down the start of clients that do not authenticate. */
const crypto = (): typeof Crypto => process.getBuiltinModule('node:crypto');

export const runtime: Runtime = {
  hasTcp: true,
  platform: nodePlatform,
  // To standard error, so that a program's own output stays clean.
  logger: (clock, level) => nodeLogger(clock, { level, write: (text) => void process.stderr.write(text) }),
  channel,
  asyncContext: () => new AsyncLocalStorage(),
  afterTurn: (work) => void setImmediate(work),
  beforeExit(work) {
    if (lastWorks.size === 0) process.once('beforeExit', runLastWorks);
    lastWorks.add(work);
    return () => {
      lastWorks.delete(work);
      if (lastWorks.size === 0) process.off('beforeExit', runLastWorks);
    };
  },
  // `encodeInto` returns a new object each time.
  textWriter(memory) {
    const buffer = Buffer.from(memory.buffer, memory.byteOffset, memory.length);
    return (text) => buffer.write(text);
  },
  pathOfUrl: fileURLToPath,
  pbkdf2(mechanism, password, salt, iterations) {
    const { keyBytes, digest } = scramMechanisms[mechanism];
    return Promise.resolve(crypto().pbkdf2Sync(password, salt, iterations, keyBytes, digest));
  },
  // Both are loaded on first use, because most clients do without them.
  loadKeyStores: () => import('@millrace/key-stores'),
  async signJwt(payload, describe, key) {
    const jwt = new (await import('jose/jwt/sign')).SignJWT(payload);
    describe(jwt);
    return jwt.sign(crypto().createPrivateKey(key));
  },
};

function runLastWorks(): void {
  const works = [...lastWorks];
  lastWorks.clear();
  for (const work of works) work();
}
