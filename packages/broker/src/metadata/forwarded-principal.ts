/** The principal of a forwarded request (KIP-590): a version, then DefaultPrincipalData. */
import { ProtocolError, Reader, Writer } from '@millrace/protocol/internal';
import { defaultPrincipalData } from '@millrace/protocol/messages/default-principal-data';

const VERSION = 0;

/** @param user the name of a principal of type User */
export function encodePrincipal(user: string): Uint8Array {
  const writer = new Writer();
  writer.writeInt16(VERSION);
  defaultPrincipalData.encode(writer, { type: 'User', name: user, tokenAuthenticated: false }, VERSION);
  return writer.finish();
}

/** The name of the principal, or null if it cannot be read or is of another type. */
export function decodePrincipal(bytes: Uint8Array | null): string | null {
  if (bytes === null) return null;
  try {
    const reader = new Reader(bytes);
    const { type, name } = defaultPrincipalData.decode(reader, reader.readInt16());
    return type === 'User' ? name : null;
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
