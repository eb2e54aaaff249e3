/** MirrorMaker 2: three connectors, and the program that runs them for several clusters. */
export { mirrorCheckpoint } from './checkpoint.js';
export { mirrorHeartbeat } from './heartbeat.js';
export { mirrorSource } from './source.js';
