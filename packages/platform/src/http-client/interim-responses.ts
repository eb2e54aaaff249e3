/** A client must accept a `100 Continue` that it did not ask for (RFC 9110, 15.2), but undici closes the connection. */
import { maxHeaderSize } from 'node:http';
import type { Readable } from 'node:stream';

/** Another interim response may precede a 100. The status 101 is final, because it ends HTTP on the connection. */
const interimStatus = /^HTTP\/1\.[01] 1(?!01)\d\d/;
const STATUS_LENGTH = 'HTTP/1.1 100'.length;
const END_OF_HEAD = '\r\n\r\n';

/** Removes the interim responses that precede the next final one. It runs before undici's own listener for `readable`. */
export function skipInterimResponses(socket: Readable, onSkipped: () => void): void {
  let unread = Buffer.alloc(0);
  socket.prependListener('readable', function skip() {
    for (let part: Buffer | null; (part = socket.read() as Buffer | null) !== null;) unread = Buffer.concat([unread, part]);
    while (isInterim(unread) && unread.includes(END_OF_HEAD)) {
      unread = unread.subarray(unread.indexOf(END_OF_HEAD) + END_OF_HEAD.length);
      onSkipped();
    }
    const needsMore = unread.length < STATUS_LENGTH || (isInterim(unread) && unread.length <= maxHeaderSize);
    if (needsMore) return;
    socket.off('readable', skip);
    socket.unshift(unread);
  });
}

function isInterim(bytes: Buffer): boolean {
  return interimStatus.test(bytes.toString('latin1', 0, STATUS_LENGTH));
}
