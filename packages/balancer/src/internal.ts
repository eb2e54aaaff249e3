/** What the controller of a node needs. This is not a public interface. */
export { AutoBalancer } from './auto-balancer.js';
export type { ClusterPort, Refusal } from './cluster-port.js';
export { type BrokerReport, type ClusterState, clusterState, type PartitionReport } from './cluster-state.js';
