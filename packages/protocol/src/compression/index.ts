export { type Codec, type CodecId, type CodecName, codecNames, ZSTD } from './codec.js';
export { codecById, codecByName, compressInSteps, ensureCodec, registerCodec } from './registry.js';
