/** Names of earlier releases, which programs may still import. */
import { noBytes } from './reader.js';
import { controlRecordNames } from './records/control-batch.js';

/** @deprecated Use an empty `Uint8Array`. */
export const NO_BYTES: Uint8Array = noBytes;
/** @deprecated Use `controlRecordNames`. */
export const CONTROL_RECORD_NAMES: typeof controlRecordNames = controlRecordNames;
