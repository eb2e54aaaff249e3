import { tombstone } from '../../group-records.js';
import { sessionDeadline } from '../deadline-id.js';
import type { GroupEnvironment } from '../group-environment.js';
import { LoggedTurn } from '../modern/logged-turn.js';
import { ConsumerGroup } from './consumer-group.js';
import type { ConsumerMember } from './consumer-member.js';

/** One decision about one consumer group. */
export class ConsumerTurn extends LoggedTurn<ConsumerGroup> {
  constructor(environment: GroupEnvironment, group: ConsumerGroup, now: number) {
    super(environment, new ConsumerGroup(group.groupId, group), now);
  }

  /** Restarts the member's session timeout. */
  renewSession({ memberId, classic }: ConsumerMember): void {
    const timeoutMs = classic?.sessionTimeoutMs ?? this.settings.int('consumer.session.timeout.ms');
    this.setDeadline(sessionDeadline(this.group.groupId, memberId), timeoutMs);
  }

  setPending(memberId: string, isPending: boolean): void {
    this.raise({ type: 'member-id-pending', groupId: this.group.groupId, memberId, isPending });
  }

  /** Deletes the member's state, and its deadlines. */
  remove(memberId: string): void {
    const key = { groupId: this.group.groupId, memberId };
    this.write(
      tombstone('consumer-group-current-member-assignment', key),
      tombstone('consumer-group-target-assignment-member', key),
      tombstone('consumer-group-member-metadata', key),
    );
    this.cancelDeadlines(memberId);
  }
}
