import { requestHeader, responseHeader } from './generated/headers.js';
import type { MessageCodec, MessageInfo } from './message-codec.js';
import type { Reader } from './reader.js';
import { writeInt32 } from './records/batch-header-writes.js';
import { Writer, type Piece } from './writer.js';

/**
 * Frames: int32 size, header, body. The size does not count itself. A request header has version 2 if the request is
 * flexible, otherwise 1. A response header has version 1 or 0, but always 0 for ApiVersions, because its reader does not know
 * yet which versions the broker supports (KIP-511).
 */

const API_VERSIONS = 18;

export interface RequestFrame {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

/** The header version for a request. */
export function requestHeaderVersion(message: MessageInfo, version: number): number {
  return version >= message.flexibleVersion ? 2 : 1;
}

/** The header version for a response. */
export function responseHeaderVersion(message: MessageInfo, version: number): number {
  return message.apiKey !== API_VERSIONS && version >= message.flexibleVersion ? 1 : 0;
}

/** Encodes a request frame, including its size, as a list of pieces. */
export function encodeRequestFrame<T>(frame: RequestFrame, codec: MessageCodec<T>, message: T, writer: Writer = new Writer()): Piece[] {
  const { apiKey, apiVersion, correlationId, clientId } = frame;
  writer.reset();
  writer.writeInt32(0);
  const header = { requestApiKey: apiKey, requestApiVersion: apiVersion, correlationId, clientId };
  requestHeader.encode(writer, header, requestHeaderVersion(codec, apiVersion));
  codec.encode(writer, message, apiVersion);
  return sized(writer);
}

/** Encodes a response frame, including its size, as a list of pieces. */
export function encodeResponseFrame<T>(
  correlationId: number,
  codec: MessageCodec<T>,
  message: T,
  version: number,
  writer: Writer = new Writer(),
): Piece[] {
  writer.reset();
  writer.writeInt32(0);
  responseHeader.encode(writer, { correlationId }, responseHeaderVersion(codec, version));
  codec.encode(writer, message, version);
  return sized(writer);
}

/** Reads the response header for this request version and returns the correlation ID. */
export function decodeResponseHeader(reader: Reader, codec: MessageInfo, version: number): number {
  return responseHeader.decode(reader, responseHeaderVersion(codec, version)).correlationId;
}

// The size is at the start of the first piece, which still belongs to the writer.
function sized(writer: Writer): Piece[] {
  const pieces = writer.pieces();
  const first = pieces[0];
  if (first instanceof Uint8Array) writeInt32(first, 0, writer.byteLength - 4);
  return pieces;
}
