/** A platform for the console whose connections to the brokers can freeze, or lose a response. */
import { nodePlatform } from '@millrace/platform';

export const apiKeys = { produce: 0, offsetCommit: 8, endTxn: 26, alterShareGroupOffsets: 91 } as const;

interface Trap {
  readonly apiKey: number;
  /** How many such requests pass first. */
  passing: number;
  readonly effect: 'freeze' | 'lose response';
  readonly onSprung: (port: number) => void;
}

export function faultyNetwork() {
  const platform = nodePlatform({ log: { level: 'silent' } });
  /** Nothing that is written to these ports arrives before the thaw. */
  const frozen = new Set<number>();
  const held: (() => void)[] = [];
  let trap: Trap | null = null;
  const connect = async (options) => {
    const connection = await platform.network.connect(options);
    const [start, writeAll] = [connection.start.bind(connection), connection.writeAll.bind(connection)];
    let losing: Trap | null = null;
    connection.start = (handler) =>
      start({
        onBytes: (view) => (losing === null ? handler.onBytes(view) : losing.onSprung(options.port)),
        onDrain: () => handler.onDrain(),
        onClose: (error) => handler.onClose(error),
        onEnd: () => handler.onEnd?.(),
      });
    connection.writeAll = (buffers) => {
      if (trap !== null && Buffer.concat(buffers, 6).readInt16BE(4) === trap.apiKey && trap.passing-- === 0) {
        if (trap.effect === 'lose response') losing = trap;
        else trap.onSprung(options.port);
        if (trap.effect === 'freeze') frozen.add(options.port);
        trap = null;
      }
      return frozen.has(options.port) ? held.push(() => writeAll(buffers)) > 0 : writeAll(buffers);
    };
    return connection;
  };
  return {
    frozen,
    platform: { ...platform, network: { ...platform.network, connect } },
    /** Resolves with the port of the broker when the fault has happened. */
    at: (apiKey: number, effect: Trap['effect'], passing: number = 0): Promise<number> =>
      new Promise((onSprung) => (trap = { apiKey, effect, passing, onSprung })),
    thaw(): void {
      frozen.clear();
      for (const write of held.splice(0)) write();
    },
  };
}
