/** A deterministic simulation with virtual time, seeded randomness and injected faults. */
export type { DiskFaults } from './faults.js';
export type { Faults } from './faults.js';
export type { NetworkFaults } from './faults.js';
export { NodeCrashedError } from './node-crashed-error.js';
export { seededRandom } from './seeded-random.js';
export type { SimulatedDisk } from './simulated-disk.js';
export type { SimulatedNetwork } from './simulated-network.js';
export type { SimulatedNode, SimulatedNodeOptions } from './simulated-node.js';
export type { OperatingSystem } from './system-rules.js';
export { Simulation, SimulationError, type RunOptions, type RunResult } from './simulation.js';
