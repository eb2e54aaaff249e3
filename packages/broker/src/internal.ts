/** For the other packages of Millrace only. It can change in any release. */
export { scramCredentialRecord } from './node/scram-credential-record.js';
export { loadBalancing } from './node/balancer-switch.js';
export { nodeChecks } from './node/node-checks.js';
export { loadTieredStorage } from './node/broker-parts.js';
