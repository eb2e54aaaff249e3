/** Tiered storage (KIP-405): the segments of a log in a remote store, and what a broker does with them. */
export { fileSystemStore } from './file-system-store.js';
export { Limiter } from './limiter.js';
export { decodeSegmentEvent, encodeSegmentEvent, metadataPartitionOf, type SegmentEvent } from './metadata-records.js';
export { ReadCache, type ReadCacheOptions } from './read-cache.js';
export { type RemoteSegment, RemoteSegments, SegmentState, type TopicIdPartition } from './remote-segments.js';
export { type CreateRemoteStore, type ObjectContent, type RemoteStore, StoreSettings } from './remote-store.js';
export { SegmentReader } from './segment-reader.js';
export { deleteSegment, TieredLog, type TieringContext, type TieringProgress, type TieringSwitch } from './tiered-log.js';
