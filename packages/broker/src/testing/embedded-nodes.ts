/** The running nodes of an embedded broker or cluster. The test helpers read them directly, so they need no credentials and meet no faults. */
import { checkedNumber } from '@millrace/config/options';
import type { GroupCoordinator } from '@millrace/coordinator';
import type { MetadataImage } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { BrokerServices } from '../apis/services.js';
import type { RunningNode } from '../node/start-node.js';

export interface WaitOptions {
  /** The call rejects after this time, with an error that says what is missing. Default 30,000. */
  timeoutMs?: number;
}

const POLL_MS = 10;

export class EmbeddedNodes {
  readonly running: () => readonly RunningNode[];
  readonly #platform: Platform;

  constructor(platform: Platform, running: () => readonly RunningNode[]) {
    this.#platform = platform;
    this.running = running;
  }

  get brokers(): BrokerServices[] {
    // Only brokers have listeners for clients.
    return this.running().flatMap(({ node, listeners }) => (listeners.length > 0 ? [node as BrokerServices] : []));
  }

  /** The newest metadata that any node has. */
  get image(): MetadataImage | undefined {
    return this.running()
      .map(({ node }) => node.image)
      .toSorted((one, other) => other.offset - one.offset)[0];
  }

  get groupCoordinators(): GroupCoordinator[] {
    return this.brokers.flatMap(({ groups }) => [...groups.active()]);
  }

  membersOf(groupId: string): ReturnType<GroupCoordinator['membersOf']> {
    return this.groupCoordinators.flatMap((core) => core.membersOf(groupId));
  }

  get transactions(): { readonly transactionalId: string; readonly state: string }[] {
    return this.brokers.flatMap(({ transactions }) => [...transactions.active()].flatMap((core) => [...core.summaries()]));
  }

  committedOffset(groupId: string, topic: string, partition: number): number | undefined {
    return this.groupCoordinators.flatMap((core) => core.committedOffset(groupId, topic, partition) ?? [])[0];
  }

  /** Repeats an attempt until it returns null instead of what is missing. The platform's timers also run under a test's fake timers. */
  async until(caller: string, { timeoutMs = 30_000 }: WaitOptions, attempt: () => string | null | Promise<string | null>): Promise<void> {
    const { clock, timers } = this.#platform;
    const endMs = clock.monotonic() + checkedNumber(`${caller}: timeoutMs`, timeoutMs, 0);
    let missing: string | null = null;
    while (this.running().length > 0) {
      missing = await attempt();
      if (missing === null) return;
      if (clock.monotonic() >= endMs) throw new Error(`${caller} timed out after ${timeoutMs} ms: ${missing}`);
      await sleep(timers, POLL_MS);
    }
    throw new Error(`${caller}: no broker is running${missing === null ? '' : `, and ${missing}`}`);
  }
}
