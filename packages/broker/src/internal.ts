/** For the other packages of Millrace only. It can change in any release. */
export { scramCredentialRecord } from './node/scram-credential-record.js';
export { loadBalancing } from './node/balancer-switch.js';
export { nodeChecks } from './node/node-checks.js';
export { loadTieredStorage } from './node/broker-parts.js';
export { type ClusterMember, memberProperties } from './cluster-layout.js';
export { directoriesOf, formattedClusterId, formatRecords, unformattedDirectories } from './node/format.js';
export { apiTable } from './apis/table.js';
export { logOptions } from './dynamic-config/node-settings.js';
export { embeddedDefaults, formatIfNew } from './start-broker.js';
