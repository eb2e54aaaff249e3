/** The network between simulated hosts. Tests use it to delay, reset and block connections. */
import { addressText } from '@millrace/text/address';
import { NetworkError, type Connection, type ConnectOptions, type Listener, type ListenOptions, type Network } from '../network.js';
import type { Random } from '../random.js';
import type { EventQueue, Life } from './event-queue.js';
import { type Faults, healthyNetwork, type NetworkFaults } from './faults.js';
import { SimulatedConnection, type Carrier, type Parcel } from './simulated-connection.js';
import type { Trace } from './trace.js';

interface Host {
  life: Life;
  /** A host without power does not even refuse connections. */
  powered: boolean;
  readonly listeners: Map<number, (connection: Connection) => void>;
}

/** One direction of a host's link. All connections of the host share it. */
interface NarrowLink {
  readonly bytesPerMs: number;
  /** When the last parcel has passed. */
  freeAtMs: number;
}

const ownNames: ReadonlySet<string> = new Set(['', 'localhost', '127.0.0.1', '::1', '0.0.0.0', '::']);
const FIRST_FREE_PORT = 32_768;
const RETRY_MS = 200;
/** Number of bytes of each piece that go into the trace. */
const TRACED_BYTES = 64;
const CONNECT_TIMEOUT_MS = 75_000;

export class SimulatedNetwork implements Carrier {
  readonly queue: EventQueue;
  readonly faults: NetworkFaults = healthyNetwork();
  readonly #random: Random;
  readonly #trace: Trace;
  readonly #counts: Faults;
  readonly #hosts: Map<string, Host> = new Map();
  readonly #connections: Set<SimulatedConnection> = new Set();
  readonly #blocked: Set<string> = new Set();
  readonly #refusing: Set<string> = new Set();
  readonly #linkDelaysMs: Map<string, number> = new Map();
  readonly #uplinks: Map<string, NarrowLink> = new Map();
  readonly #downlinks: Map<string, NarrowLink> = new Map();
  #nextPort = FIRST_FREE_PORT;

  constructor(queue: EventQueue, random: Random, trace: Trace, counts: Faults) {
    this.queue = queue;
    this.#random = random;
    this.#trace = trace;
    this.#counts = counts;
  }

  /** Blocks all traffic between two hosts until `heal`. Their connections notice it only after a time-out. */
  partition(one: string, other: string): void {
    this.#counts.partitions++;
    this.#blocked.add(`${one}>${other}`).add(`${other}>${one}`);
  }

  /** Blocks the traffic in one direction only. */
  block(from: string, to: string): void {
    this.#counts.partitions++;
    this.#blocked.add(`${from}>${to}`);
  }

  /** Adds this time to `faults.delayMs` in each direction between two hosts, as their distance would. */
  setDistance(one: string, other: string, delayMs: number): void {
    this.#linkDelaysMs.set(`${one}>${other}`, delayMs).set(`${other}>${one}`, delayMs);
  }

  /**
   * Limits the bytes that a host can send and receive, on all its connections together. Infinity ends a limit. Nothing is dropped: parcels
   * queue for the link, up to `faults.windowBytes` for each connection.
   */
  setBandwidth(host: string, upBytesPerSecond: number, downBytesPerSecond: number = upBytesPerSecond): void {
    if (!(upBytesPerSecond > 0 && downBytesPerSecond > 0))
      throw new RangeError(`setBandwidth of ${host}: expected bytes per second above 0, got ${upBytesPerSecond} and ${downBytesPerSecond}`);
    this.#uplinks.set(host, { bytesPerMs: upBytesPerSecond / 1000, freeAtMs: this.#uplinks.get(host)?.freeAtMs ?? 0 });
    this.#downlinks.set(host, { bytesPerMs: downBytesPerSecond / 1000, freeAtMs: this.#downlinks.get(host)?.freeAtMs ?? 0 });
  }

  /** Ends all blocks. */
  heal(): void {
    this.#blocked.clear();
  }

  /** Resets all connections between two hosts. Returns their number. */
  reset(one: string, other: string): number {
    let count = 0;
    for (const connection of this.#connections) {
      if (connection.localHost !== one || connection.remoteHost !== other) continue;
      this.#resetBoth(connection);
      count++;
    }
    return count;
  }

  /** Whether the host refuses new connections. */
  refuse(host: string, refused: boolean): void {
    if (refused) this.#refusing.add(host);
    else this.#refusing.delete(host);
  }

  /** Whether new connections from one host to another are refused, as by a firewall. Open ones stay open. */
  reject(from: string, to: string, rejected: boolean): void {
    if (rejected) this.#refusing.add(`${from}>${to}`);
    else this.#refusing.delete(`${from}>${to}`);
  }

  /** Called when a process starts on a host. Traffic for an earlier process then gets a reset. */
  startHost(name: string, life: Life): void {
    this.#hosts.set(name, { life, powered: true, listeners: new Map() });
    for (const connection of this.#connections) {
      if (connection.remoteHost === name && connection.peer.life !== life && connection.hasUnacknowledged) this.#resetLater(connection);
    }
  }

  /** Ends the host's connections. If only the process died, its system resets them; without power, the peers hear nothing. */
  stopHost(name: string, powerLost: boolean): void {
    const host = this.#hosts.get(name)!;
    host.powered = !powerLost;
    host.listeners.clear();
    for (const connection of this.#connections) {
      if (connection.life !== host.life) continue;
      this.#connections.delete(connection);
      if (!powerLost) this.#resetLater(connection.peer);
    }
  }

  networkOf(name: string, life: Life): Network {
    return {
      listen: (options, accept) => this.#listen(name, life, options, accept),
      connect: (options) => this.#connect(name, life, options),
    };
  }

  get windowBytes(): number {
    return this.faults.windowBytes;
  }

  pieceLength(available: number): number {
    return Math.min(available, 1 + this.#random.below(this.faults.pieceBytes));
  }

  endsWithReset(): boolean {
    return this.#random.below(2) === 0;
  }

  forget(connection: SimulatedConnection): void {
    this.#connections.delete(connection);
  }

  carry(from: SimulatedConnection, parcel: Parcel): void {
    if (from.cut) return;
    if (typeof parcel === 'string') this.#trace.text(parcel);
    else this.#trace.bytes(parcel.subarray(0, TRACED_BYTES));
    from.travelling.push(parcel);
    const bytes = typeof parcel === 'string' ? 0 : parcel.length;
    const leftMs = pass(this.#uplinks.get(from.localHost), this.queue.localMs(from.life), bytes);
    const passedMs = pass(this.#downlinks.get(from.remoteHost), leftMs, bytes);
    from.lastArrivalMs = Math.max(from.lastArrivalMs, passedMs + this.#delayMs(from.localHost, from.remoteHost));
    this.#arriveAt(from.lastArrivalMs, from);
    if (!from.peer.life.alive) this.#missPeer(from);
  }

  /** The process of the peer is gone. A running host resets the connection; a host without power lets it time out. */
  #missPeer(from: SimulatedConnection): void {
    if (this.#hosts.get(from.remoteHost)!.life.alive) this.#resetLater(from);
    else if (from.stuckSinceMs === null) {
      from.stuckSinceMs = this.queue.nowMs;
      this.queue.at(this.queue.nowMs + this.faults.giveUpMs, from.life, 'give up', () => this.#giveUp(from));
    }
  }

  #giveUp(from: SimulatedConnection): void {
    from.abandon(new NetworkError('ETIMEDOUT', `no response from ${addressText({ host: from.remoteHost, port: from.remotePort })}`));
  }

  #arriveAt(timeMs: number, from: SimulatedConnection): void {
    this.queue.at(timeMs, from.peer.life, 'arrive', () => {
      if (this.#blocked.has(`${from.localHost}>${from.remoteHost}`)) {
        this.#retry(from);
        return;
      }
      from.stuckSinceMs = null;
      // Always deliver the first parcel, whichever event fires first, so that retries keep the order.
      const parcel = from.travelling.shift();
      if (parcel === undefined) return;
      if (!from.isClosed && this.faults.resetRate > 0 && this.#random.float() < this.faults.resetRate) this.#resetBoth(from);
      else from.peer.arrive(parcel);
    });
  }

  #retry(from: SimulatedConnection): void {
    this.#counts.retransmissions++;
    from.stuckSinceMs ??= this.queue.nowMs;
    if (this.queue.nowMs - from.stuckSinceMs > this.faults.giveUpMs) {
      this.#giveUp(from);
      return;
    }
    this.#arriveAt(this.queue.nowMs + RETRY_MS * (1 + this.#random.float()), from);
  }

  #resetBoth(connection: SimulatedConnection): void {
    this.#counts.resets++;
    for (const end of [connection, connection.peer]) {
      end.cut = true;
      end.travelling.length = 0;
      this.#resetLater(end);
    }
  }

  #resetLater(connection: SimulatedConnection): void {
    const delayMs = this.#delayMs(connection.remoteHost, connection.localHost);
    this.queue.at(this.queue.nowMs + delayMs, connection.life, 'reset', () => connection.arrive('reset'));
  }

  #delayMs(from: string, to: string): number {
    const [least, most] = this.faults.delayMs;
    const distanceMs = this.#linkDelaysMs.size === 0 ? 0 : (this.#linkDelaysMs.get(`${from}>${to}`) ?? 0);
    return distanceMs + least + this.#random.float() * (most - least);
  }

  #listen(name: string, life: Life, options: ListenOptions, accept: (connection: Connection) => void): Promise<Listener> {
    return new Promise((resolve, reject) => {
      this.queue.at(this.queue.localMs(life), life, 'listen', () => {
        const { listeners } = this.#hosts.get(name)!;
        const port = options.port === 0 ? this.#nextPort++ : options.port;
        if (listeners.has(port)) {
          reject(new NetworkError('EADDRINUSE', `address already in use: ${addressText({ host: options.host, port })}`));
          return;
        }
        listeners.set(port, accept);
        const close = async (): Promise<void> => {
          if (listeners.get(port) === accept) listeners.delete(port);
        };
        resolve({ host: options.host, port, close });
      });
    });
  }

  #connect(name: string, life: Life, options: ConnectOptions): Promise<Connection> {
    const target = ownNames.has(options.host) ? name : options.host;
    const deadlineMs = this.queue.localMs(life) + (options.timeoutMs ?? CONNECT_TIMEOUT_MS);
    return new Promise((resolve, reject) => {
      const attempt = (): void => {
        if (options.signal?.aborted === true) return reject(new NetworkError('ECONNABORTED', 'the attempt to connect was aborted'));
        const failure = this.#obstacle(name, target, options.port);
        if (failure === 'silence') {
          const isLate = this.queue.nowMs >= deadlineMs;
          if (isLate) reject(new NetworkError('ETIMEDOUT', `no connection to ${addressText(options)}`));
          else this.queue.at(Math.min(deadlineMs, this.queue.nowMs + RETRY_MS), life, 'connect', attempt);
        } else if (failure !== null) reject(failure);
        else this.#establish({ name, life }, target, options.port, resolve);
      };
      this.queue.at(this.queue.localMs(life) + this.#delayMs(name, target), life, 'connect', attempt);
    });
  }

  /** Why a connection fails now. 'silence': the host does not respond at all. */
  #obstacle(from: string, to: string, port: number): NetworkError | 'silence' | null {
    const host = this.#hosts.get(to);
    if (host === undefined) return new NetworkError('ENOTFOUND', `unknown host ${to}`);
    if (!host.powered || this.#blocked.has(`${from}>${to}`) || this.#blocked.has(`${to}>${from}`)) return 'silence';
    const isRejected = this.#refusing.has(to) || this.#refusing.has(`${from}>${to}`);
    const refuses = isRejected || (this.faults.refuseRate > 0 && this.#random.float() < this.faults.refuseRate);
    if (refuses) this.#counts.refusals++;
    if (refuses || !host.listeners.has(port))
      return new NetworkError('ECONNREFUSED', `${addressText({ host: to, port })} refused the connection`);
    return null;
  }

  #establish(client: { name: string; life: Life }, target: string, port: number, resolve: (connection: Connection) => void): void {
    const { life, listeners } = this.#hosts.get(target)!;
    const clientAddress = { host: client.name, port: this.#nextPort++ };
    const serverAddress = { host: target, port };
    const near = new SimulatedConnection(this, client.life, clientAddress, serverAddress);
    const far = new SimulatedConnection(this, life, serverAddress, clientAddress);
    near.peer = far;
    far.peer = near;
    this.#connections.add(near).add(far);
    this.queue.at(this.queue.nowMs, life, 'accept', () => {
      const accept = listeners.get(port);
      if (accept === undefined) far.destroy();
      else accept(far);
    });
    resolve(near);
  }
}

/** Returns when bytes that reach the link at `timeMs` have passed it. */
function pass(link: NarrowLink | undefined, timeMs: number, bytes: number): number {
  if (link === undefined || link.bytesPerMs === Infinity) return timeMs;
  link.freeAtMs = Math.max(link.freeAtMs, timeMs) + bytes / link.bytesPerMs;
  return link.freeAtMs;
}
