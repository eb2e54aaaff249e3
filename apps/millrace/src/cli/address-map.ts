/** The flag `--map-address`, for brokers behind a tunnel. */
import { remoteAddressOf } from '@millrace/text/address';
import { ToolError } from './tool.js';

export type AddressMap = Readonly<Record<string, string>>;

/** Parses `FROM=TO` pairs. One text may have several, separated by commas. */
export function addressMapOf(texts: readonly string[] | undefined): AddressMap | undefined {
  if (texts === undefined) return undefined;
  const map: Record<string, string> = {};
  for (const pair of texts.flatMap((text) => text.split(','))) {
    const [from = '', to = '', ...more] = pair.split('=').map((part) => part.trim());
    if (remoteAddressOf(from) === null || remoteAddressOf(to) === null || more.length > 0)
      throw new ToolError(
        `--map-address ${pair}: expected FROM=TO with host:port on both sides, such as kafka-0.kafka:9092=localhost:19092`,
      );
    if ((map[from] ?? to) !== to) throw new ToolError(`--map-address ${pair}: ${from} is already mapped to ${map[from]}`);
    map[from] = to;
  }
  return map;
}
