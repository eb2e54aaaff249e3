/** Texts that a client chooses, as values in the name of an MBean. */
import { mbeanValue } from '@millrace/network-client';
import { crc32c } from '@millrace/protocol/internal';

export const MAX_LABEL_LENGTH = 256;

/** A long text ends in its checksum instead, so that it differs from others with the same start. */
export function shortened(text: string): string {
  if (text.length <= MAX_LABEL_LENGTH) return text;
  // A slice would keep the whole text in memory.
  const start = [...text.slice(0, MAX_LABEL_LENGTH - 9)].join('');
  return `${start}-${crc32c(new TextEncoder().encode(text)).toString(16)}`;
}

/** The rules of an exporter match anywhere in a name, so with angle brackets a client could pass its text off as another MBean. */
export function clientLabel(text: string): string {
  return mbeanValue(shortened(text).replaceAll(/[<>\r\u0085\u2028\u2029]/g, (char) => encodeURIComponent(char)));
}
