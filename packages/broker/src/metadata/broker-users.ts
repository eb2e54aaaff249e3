/**
 * A tool that changes users or ACLs through a controller must know as whom the brokers authenticate. Neither of them can log in to a broker
 * to ask, so each heartbeat says it.
 */
import type { BrokerUsers, NodeUser } from '@millrace/config';
import { type MetadataImage, scramKey } from '@millrace/metadata';
import type { UnknownTag } from '@millrace/protocol';
import { scramMechanisms } from '@millrace/protocol/internal/sasl';
import { linesOfTag, type Tagged, tagOfLines } from '@millrace/protocol/internal';

const MAX_REPORT_BYTES = 16 * 1024;

interface Heartbeat extends Tagged {
  readonly brokerId: number;
  readonly brokerEpoch?: number | undefined;
}

/** Leaves out the users that neither a credential nor an ACL can lock out. */
export function brokerUsersTags(users: readonly NodeUser[]): UnknownTag[] {
  const exposed = users.filter(({ mechanism, acls }) => mechanism !== null || acls !== null);
  return exposed.length === 0 ? [] : [tagOfLines('brokerUsers', [JSON.stringify(exposed)])];
}

/** A deleted credential counts at once, so that it can be created again before the next check. */
export function withCredentialsOf(image: MetadataImage, users: readonly NodeUser[]): NodeUser[] {
  const isDeleted = ({ user, mechanism }: NodeUser): boolean =>
    Object.entries(scramMechanisms).some(([name, { code }]) => name === mechanism && !image.scram.has(scramKey(code, user)));
  return users.map((user) => (isDeleted(user) ? { ...user, isRefused: true } : user));
}

export class ReportedUsers {
  readonly #reports = new Map<number, { readonly brokerEpoch: number; readonly users: readonly NodeUser[] }>();

  /** Call this for each heartbeat of a registered broker. */
  report(heartbeat: Heartbeat): void {
    this.#reports.set(heartbeat.brokerId, { brokerEpoch: heartbeat.brokerEpoch ?? -1, users: usersIn(heartbeat) });
  }

  /** The unfenced brokers that have sent this node a heartbeat since their start. */
  ofRunningBrokers(image: MetadataImage): BrokerUsers[] {
    return [...image.brokers].flatMap(([nodeId, { fenced, epoch }]) => {
      const report = this.#reports.get(nodeId);
      return !fenced && report?.brokerEpoch === epoch ? { nodeId, users: withCredentialsOf(image, report.users) } : [];
    });
  }

  isComplete(image: MetadataImage): boolean {
    return this.ofRunningBrokers(image).length === [...image.brokers.values()].filter(({ fenced }) => !fenced).length;
  }
}

/** A field that cannot be read must not cost the broker its session. */
function usersIn(heartbeat: Tagged): NodeUser[] {
  const [text] = linesOfTag(heartbeat, 'brokerUsers') ?? [];
  if (text === undefined || Buffer.byteLength(text) > MAX_REPORT_BYTES) return [];
  try {
    const users: unknown = JSON.parse(text);
    return Array.isArray(users) ? users.filter((user) => typeof user?.user === 'string') : [];
  } catch {
    return [];
  }
}
