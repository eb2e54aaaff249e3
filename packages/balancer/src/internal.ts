/** What the controller of a node and the doctor need. This is not a public interface. */
export { AutoBalancer, type AutoBalanceSettings } from './auto-balancer.js';
export { canRevert } from './cancel.js';
export type { ClusterPort, Reassignment, Refusal, SettingChanges } from './cluster-port.js';
export { type BrokerReport, type ClusterState, clusterState, type PartitionReport } from './cluster-state.js';
export { MACHINES_ENTRY, machinesOf, reportedMachines } from './machines.js';
