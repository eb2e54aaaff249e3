/** SASL logins of clients and brokers, as messages. This module needs `node:crypto`, so the main module does not include it. */
export { type SaslClient, SaslError, type SaslIdentity, type SaslMechanism, type SaslServer, type SaslServerStep } from './exchange.js';
export { PlainClient } from './plain-client.js';
export { PlainServer } from './plain.js';
export {
  MAX_SCRAM_ITERATIONS,
  MIN_SCRAM_ITERATIONS,
  saltedPassword,
  ScramClient,
  type ScramClientOptions,
  scramMechanismOf,
} from './scram.js';
export { type ScramMechanism, scramMechanisms } from './scram-mechanisms.js';
export { delegationTokenHmac, isDelegationTokenHmac, scramCredentialKeys, type ScramCredentialKeys } from './scram-keys.js';
export { type ScramAccount, ScramServer, type ScramServerOptions } from './scram-server.js';
export { type AcceptedToken, OAuthBearerClient, type OAuthBearerClientOptions, OAuthBearerServer, TokenRefused } from './oauthbearer.js';
