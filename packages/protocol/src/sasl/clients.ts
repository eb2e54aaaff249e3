/** The client's side of all SASL mechanisms. This module needs nothing of Node.js. */
export { type SaslClient, SaslError } from './exchange.js';
export { OAuthBearerClient } from './oauthbearer.js';
export { PlainClient } from './plain-client.js';
export { pbkdf2, ScramClient } from './scram.js';
export { scramMechanisms } from './scram-mechanisms.js';
