/** The last heartbeat of each broker, and how far it has read the metadata log. Volatile: starts empty. */
import type { LogEndReport } from './unclean-recovery.js';

interface Session {
  readonly lastContactMs: number;
  readonly metadataOffset: number;
  /** False until this controller gets a heartbeat from the broker itself. */
  readonly heard: boolean;
  /** Set if the process is known to have ended. */
  readonly hasEnded?: boolean;
  /** Set from the crash of another broker until the next heartbeat. This broker may have crashed at the same time. */
  readonly isInDoubt?: boolean;
}

export class BrokerSessions {
  /** The tool unregisters a machine with all its processes. A script that goes on with the ID of each process must not fail. */
  readonly removedProcesses: Set<number> = new Set();
  /** By controller that has just registered for the first time: until when its node may still register a broker. */
  readonly brokerDeadlines: Map<number, number> = new Map();
  readonly #timeoutMs: number;
  readonly #sessions = new Map<number, Session>();
  /** By broker in controlled shutdown: the offset that all active brokers must have read before it may stop. */
  readonly #shutdowns = new Map<number, number>();
  /** The last reports of each broker's current process, by partition. */
  readonly #logEnds = new Map<number, ReadonlyMap<string, LogEndReport>>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  contact(brokerId: number, now: number, metadataOffset: number): void {
    this.#sessions.set(brokerId, { lastContactMs: now, metadataOffset, heard: true });
  }

  /** Starts a session for a broker that is expected to send heartbeats, in any incarnation. */
  expect(brokerId: number, now: number): void {
    this.#sessions.set(brokerId, { lastContactMs: now, metadataOffset: -1, heard: false });
  }

  /** @internal Lets the session expire now, because the broker's process has ended. */
  expire(brokerId: number): void {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return;
    this.#sessions.set(brokerId, { ...session, hasEnded: true });
    this.doubtAll();
  }

  /** @internal */
  doubtAll(): void {
    for (const [brokerId, session] of this.#sessions) this.#sessions.set(brokerId, { ...session, isInDoubt: true });
  }

  /** @internal */
  hasEnded(brokerId: number): boolean {
    return this.#sessions.get(brokerId)?.hasEnded === true;
  }

  /** @internal */
  isInDoubt(brokerId: number): boolean {
    return this.#sessions.get(brokerId)?.isInDoubt === true;
  }

  beginShutdown(brokerId: number, offset: number): void {
    if (!this.#shutdowns.has(brokerId)) this.#shutdowns.set(brokerId, offset);
  }

  noteLogEnds(brokerId: number, reports: readonly LogEndReport[]): void {
    this.#logEnds.set(brokerId, new Map(reports.map((report) => [`${report.topicId}/${report.partition}`, report])));
  }

  logEndReport(brokerId: number, topicId: string, partition: number): LogEndReport | undefined {
    return this.#logEnds.get(brokerId)?.get(`${topicId}/${partition}`);
  }

  end(brokerId: number): void {
    this.#logEnds.delete(brokerId);
    this.#sessions.delete(brokerId);
    this.#shutdowns.delete(brokerId);
  }

  clear(): void {
    this.#sessions.clear();
    this.#shutdowns.clear();
    this.#logEnds.clear();
    this.removedProcesses.clear();
  }

  /** Whether the broker may be running. Then no other process can register its ID. */
  isValid(brokerId: number, now: number): boolean {
    const session = this.#sessions.get(brokerId);
    return session !== undefined && session.heard && now < this.expiry(brokerId);
  }

  /** Whether the broker has sent no heartbeat to this controller, none for half a session, or none since another one has crashed. It may have crashed. */
  isSilent(brokerId: number, now: number): boolean {
    return this.metadataOffset(brokerId) < 0 || this.isInDoubt(brokerId) || this.msSinceContact(brokerId, now) > this.#timeoutMs / 2;
  }

  msSinceContact(brokerId: number, now: number): number {
    return now - (this.#sessions.get(brokerId)?.lastContactMs ?? now);
  }

  /** When the broker's session ends without a heartbeat; Infinity without a session. */
  expiry(brokerId: number): number {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return Infinity;
    return session.lastContactMs + (session.hasEnded === true ? 0 : this.#timeoutMs);
  }

  /** The metadata offset of the broker's last heartbeat; -1 before the first one. */
  metadataOffset(brokerId: number): number {
    return this.#sessions.get(brokerId)?.metadataOffset ?? -1;
  }

  shutdownOffset(brokerId: number): number {
    return this.#shutdowns.get(brokerId) ?? Infinity;
  }
}
