/** What only other packages of Millrace use. Any release may change it. */
export * from './internal-patterns.js';
export { isOfBitnami } from './environment.js';
export { parseInitialVoters, type InitialVoter } from './initial-voters.js';
export { jaasText, parseJaasFile } from './jaas.js';
export { settingNames } from './setting-names-source.js';
export type * from './typed-settings.js';
export { signedTokenRules } from './oauth-settings.js';
export * from './offset-ranges.js';
export * from './node-logins.js';
