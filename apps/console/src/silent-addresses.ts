/** A network on which connections to silent addresses fail at once, also those that are open already. */
import type { Connection, ConnectOptions, Network } from '@millrace/platform';
import { addressText } from '@millrace/text/address';

interface Link {
  readonly address: string;
  cut(error: Error): void;
}

export class SilentAddresses implements Network {
  readonly listen: Network['listen'];
  readonly #network: Network;
  readonly #failures = new Map<string, Error>();
  readonly #links = new Set<Link>();

  constructor(network: Network) {
    this.#network = network;
    this.listen = (options, accept) => network.listen(options, accept);
  }

  add(address: string, error: Error): void {
    this.#failures.set(address, error);
    for (const link of this.#links) if (link.address === address) link.cut(error);
  }

  delete(address: string): void {
    this.#failures.delete(address);
  }

  connect(options: ConnectOptions): Promise<Connection> {
    const address = addressText(options);
    const failure = this.#failures.get(address);
    if (failure !== undefined) return Promise.reject(failure);
    return new Promise((resolve, reject) => {
      let isCut = false;
      // With TLS, it is the handshake that waits for a frozen broker.
      const link: Link = {
        address,
        cut(error) {
          isCut = true;
          reject(error);
        },
      };
      this.#links.add(link);
      this.#network
        .connect(options)
        .finally(() => this.#links.delete(link))
        .then((connection) => (isCut ? connection.destroy() : resolve(this.#tracked(address, connection))), reject);
    });
  }

  #tracked(address: string, connection: Connection): Connection {
    const link: Link = { address, cut: (error) => connection.destroy(error) };
    const start = connection.start.bind(connection);
    connection.start = (handler) => {
      this.#links.add(link);
      start({
        ...handler,
        onClose: (error) => {
          this.#links.delete(link);
          handler.onClose(error);
        },
      });
    };
    return connection;
  }
}
