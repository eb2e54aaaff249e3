/** Starts and stops the process of the null broker. */
import { fileURLToPath } from 'node:url';
import { ChildModule } from '../load/child-process.js';

export interface NullBrokerPorts {
  framePort: number;
  writingPort: number;
  sinkPort: number;
}

export class NullBroker {
  readonly ports: NullBrokerPorts;
  readonly #child: ChildModule;

  private constructor(child: ChildModule, ports: NullBrokerPorts) {
    this.#child = child;
    this.ports = ports;
  }

  static async start(directory: string): Promise<NullBroker> {
    const child = new ChildModule(fileURLToPath(new URL('./null-broker-process.ts', import.meta.url)), [directory]);
    return new NullBroker(child, (await child.request()) as NullBrokerPorts);
  }

  stop(): Promise<void> {
    return this.#child.stop();
  }
}
