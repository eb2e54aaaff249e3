/**
 * Collects the signs that the process of a broker has ended. Every controller does that, active or not, because a new active controller
 * could not tell a broker that has crashed from one that has not found it yet.
 */
import { noSigns, type Observation, observe, PROBE_INTERVAL_MS, type ProcessSigns, verdictOn } from '@millrace/controller';
import type { MetadataImage } from '@millrace/metadata';
import { NetworkError, type Platform, type Timer } from '@millrace/platform';
import { endpointOf } from './endpoints.js';
import type { Announcement } from './heartbeat-connections.js';

/** The part of a client's connection that shows its end. */
export interface WatchedConnection {
  readonly isClosed: boolean;
  readonly closeListeners: Map<string, () => void>;
}

interface BrokerProcess extends Announcement {
  signs: ProcessSigns;
  timer: Timer | null;
  isProbing: boolean;
}

const PROBE_TIMEOUT_MS = 500;

export class BrokerProcesses {
  readonly #platform: Platform;
  readonly #image: () => MetadataImage;
  readonly #onEnded: (process: Announcement) => void;
  /** By broker ID, the latest process that has announced that it reconnects at once. */
  readonly #processes = new Map<number, BrokerProcess>();
  #isClosed = false;

  constructor(platform: Platform, image: () => MetadataImage, onEnded: (process: Announcement) => void) {
    this.#platform = platform;
    this.#image = image;
    this.#onEnded = onEnded;
  }

  get ended(): Announcement[] {
    return [...this.#processes.values()].filter(({ signs }) => verdictOn(signs) === 'ended');
  }

  /** Returns false if the image of this node lacks the registration. The broker then repeats its announcement. */
  noteAnnouncement(announcement: Announcement, connection: WatchedConnection): boolean {
    const { brokerId, brokerEpoch } = announcement;
    const { brokers } = this.#image();
    if (brokers.get(brokerId)?.epoch !== brokerEpoch) return false;
    if (this.#processes.get(brokerId)?.brokerEpoch !== brokerEpoch) {
      for (const id of this.#processes.keys()) if (!brokers.has(id)) this.#processes.delete(id);
      this.#processes.set(brokerId, { ...announcement, signs: noSigns, timer: null, isProbing: false });
    }
    this.noteHeartbeat(brokerId, brokerEpoch, connection);
    return true;
  }

  noteHeartbeat(brokerId: number, brokerEpoch: number, connection: WatchedConnection): void {
    const process = this.#processes.get(brokerId);
    if (process?.brokerEpoch !== brokerEpoch) return;
    const name = `heartbeats of ${brokerId} ${brokerEpoch}`;
    const isOnNewConnection = !connection.isClosed && !connection.closeListeners.has(name);
    if (isOnNewConnection) connection.closeListeners.set(name, () => this.#note(process, { type: 'connectionClosed' }));
    this.#note(process, { type: 'heartbeat', isOnNewConnection });
    this.#watch(process);
  }

  noteRegistration(brokerId: number, incarnationId: string): void {
    const process = this.#processes.get(brokerId);
    const registered = this.#image().brokers.get(brokerId);
    if (process !== undefined && registered?.incarnationId !== incarnationId) this.#note(process, { type: 'newProcess' });
  }

  /** Call this before the listeners close. The end of their connections says nothing about the brokers. */
  close(): void {
    this.#isClosed = true;
    for (const { timer } of this.#processes.values()) timer?.cancel();
  }

  #note(process: BrokerProcess, observation: Observation): void {
    if (this.#isClosed) return;
    const before = verdictOn(process.signs);
    process.signs = observe(process.signs, observation);
    if (before !== 'ended' && verdictOn(process.signs) === 'ended') this.#onEnded(process);
    if (observation.type === 'connectionClosed') this.#watch(process);
  }

  /** Probes the listener and counts the grace period, for as long as the process is suspected. */
  #watch(process: BrokerProcess): void {
    if (this.#isClosed || process.timer !== null || verdictOn(process.signs) !== 'suspected') return;
    const { clock, timers } = this.#platform;
    const startMs = clock.monotonic();
    const tick = (): void => {
      process.timer = null;
      this.#note(process, { type: 'waited', ms: clock.monotonic() - startMs });
      this.#watch(process);
      const { listener } = process.signs;
      if (process.timer !== null && !process.isProbing && (listener === 'unknown' || listener === 'refusing')) void this.#probe(process);
    };
    // The first probe waits too. A running broker has usually reconnected by then.
    process.timer = timers.schedule(PROBE_INTERVAL_MS, tick, { keepAlive: false });
  }

  /** The probe sends nothing, so a dedicated controller needs no credentials for the listener. */
  async #probe(process: BrokerProcess): Promise<void> {
    const broker = this.#image().brokers.get(process.brokerId);
    const endpoint = broker?.epoch === process.brokerEpoch ? endpointOf(broker, process.listenerName) : undefined;
    if (endpoint === undefined) return;
    process.isProbing = true;
    try {
      const connection = await this.#platform.network.connect({ host: endpoint.host, port: endpoint.port, timeoutMs: PROBE_TIMEOUT_MS });
      connection.destroy();
      this.#note(process, { type: 'probeAccepted' });
    } catch (error) {
      // A timeout or an unknown host name does not show that the port is closed.
      if (error instanceof NetworkError && error.code === 'ECONNREFUSED') this.#note(process, { type: 'probeRefused' });
    } finally {
      process.isProbing = false;
    }
  }
}
