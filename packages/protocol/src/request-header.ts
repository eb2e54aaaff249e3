/** This is not in frame.ts, because it needs the table of all APIs, and with that a client's bundle would contain every message. */
import { apiByKey } from './apis.js';
import type { Decoded } from './decoded.js';
import { requestHeader, type RequestHeader } from './generated/headers.js';
import { NEVER_FLEXIBLE } from './message-codec.js';
import type { Reader } from './reader.js';

/** Reads a request header. The reader must be positioned after the size. The header of an unknown API is read as version 1. */
export function decodeRequestHeader(reader: Reader): Decoded<RequestHeader> {
  // Too short for the key and the version: reading the header as version 1 produces an error that names the field.
  if (reader.remaining < 4) return requestHeader.decode(reader, 1);
  const start = reader.offset;
  const apiKey = reader.readInt16();
  const version = reader.readInt16();
  reader.offset = start;
  return requestHeader.decode(reader, version >= (apiByKey(apiKey)?.flexibleVersion ?? NEVER_FLEXIBLE) ? 2 : 1);
}
