/** Encodes a request with its size and header. */
import { encodeRequestFrame, Writer, type MessageCodec } from '@millrace/protocol/internal';

// Shared by all connections: the writer never changes a piece that it has returned.
const writer = new Writer(65_536);

/**
 * Returns the frame in pieces. Records of more than a few kilobytes are not copied: the caller must not change them until
 * they are written.
 * @throws ProtocolError if a field does not fit the version
 */
export function requestFrame<T>(
  codec: MessageCodec<T>,
  message: T,
  apiVersion: number,
  correlationId: number,
  clientId: string | null,
): Uint8Array[] {
  const frame = { apiKey: codec.apiKey ?? -1, apiVersion, correlationId, clientId };
  return encodeRequestFrame(frame, codec, message, writer).map((piece) => {
    if (piece instanceof Uint8Array) return piece;
    throw new TypeError(`${codec.name}: expected records in memory, not a range of a file`);
  });
}
