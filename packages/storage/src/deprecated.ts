/** Names of earlier releases, which programs may still import. */
import { METADATA_TOPIC } from './directory/directory-names.js';

/** @deprecated Use `METADATA_TOPIC`. */
export const metadataTopic: typeof METADATA_TOPIC = METADATA_TOPIC;
