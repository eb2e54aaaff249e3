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

  /** @param keepFileMs as `log.segment.delete.delay.ms`. Writing into pages that were just freed can be three times as fast. */
  static async start(directory: string, keepFileMs = 60_000): Promise<NullBroker> {
    const child = new ChildModule(fileURLToPath(new URL('./null-broker-process.ts', import.meta.url)), [directory, String(keepFileMs)]);
    return new NullBroker(child, (await child.request()) as NullBrokerPorts);
  }

  stop(): Promise<void> {
    return this.#child.stop();
  }
}
