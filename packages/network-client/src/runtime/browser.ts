/** Clients in a browser. */
import { browserLogger, browserPlatform } from '@millrace/platform/browser';
import { pbkdf2 } from '@millrace/protocol/internal/sasl-clients';
import type { AsyncContext, Runtime } from './runtime.js';

const utf8 = new TextEncoder();

export const runtime: Runtime = {
  hasTcp: false,
  platform: browserPlatform,
  logger: browserLogger,
  channel: () => ({ hasSubscribers: false, publish: () => {}, runStores: (_context, run) => run() }),
  asyncContext: synchronousContext,
  afterTurn: (work) => work(),
  beforeExit: () => () => {},
  textWriter: (memory) => (text) => utf8.encodeInto(text, memory).written,
  pathOfUrl: (fileUrl) => fileUrl,
  pbkdf2,
  loadKeyStores: () => Promise.reject(new TypeError('ssl: a browser has no key stores. Use a gateway with wss://')),
  signJwt: () => Promise.reject(new TypeError('sasl.assertion: a browser has no key files. Use oauthBearerProvider')),
};

/** A browser cannot follow a call through its awaits. */
function synchronousContext<T>(): AsyncContext<T> {
  let current: T | undefined;
  return {
    run(store, work, ...given) {
      const outer = current;
      current = store;
      try {
        return work(...given);
      } finally {
        current = outer;
      }
    },
    getStore: () => current,
    disable: () => {},
  };
}
