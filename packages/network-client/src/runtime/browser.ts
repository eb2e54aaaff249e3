/** Clients in a browser. */
import { browserLogger, browserPlatform } from '@millrace/platform/browser';
import { pbkdf2 } from '@millrace/protocol/sasl-clients';
import type { Runtime } from './runtime.js';

export const runtime: Runtime = {
  hasTcp: false,
  platform: browserPlatform,
  logger: browserLogger,
  channel: () => ({ hasSubscribers: false, publish: () => {}, runStores: (_context, run) => run() }),
  asyncContext: () => null,
  pathOfUrl: (fileUrl) => fileUrl,
  pbkdf2,
  loadKeyStores: () => Promise.reject(new TypeError('ssl: a browser has no key stores. Use a gateway with wss://')),
  signJwt: () => Promise.reject(new TypeError('sasl.assertion: a browser has no key files. Use oauthBearerProvider')),
};
