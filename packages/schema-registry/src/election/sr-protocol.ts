/**
 * The JSON that instances exchange through the group protocol: each sends its identity and receives the leader's. Compatible with
 * Confluent's registry.
 */
import { addressText } from '@millrace/text/address';
import { JsonMembers } from '../records/json-members.js';

export const PROTOCOL_TYPE = 'sr';
export const PROTOCOL_NAME = 'v0';

export interface Identity {
  readonly host: string;
  readonly port: number;
  readonly scheme: 'http' | 'https';
  /** Whether the instance may become the leader. */
  readonly isEligible: boolean;
  /** Whether the instance is the leader now. */
  readonly isLeader: boolean;
  /** Verifies the callers of requests that the instance forwards. Only if certificates identify callers. */
  readonly publicKey?: string;
}

export interface Member {
  readonly memberId: string;
  readonly identity: Identity;
}

export interface Assignment {
  /** Two members have the same address, so none can be the leader. */
  readonly hasDuplicates: boolean;
  /** Null if no member is eligible. */
  readonly leader: Member | null;
  /** The public keys of all members. Absent if none has one, or if the member that chose does not know such keys. */
  readonly publicKeys?: readonly string[];
}

const KEY_MEMBER = 'millrace_public_key';
const KEYS_MEMBER = 'millrace_public_keys';
const NO_ERROR = 0;
const DUPLICATE_URLS = 1;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function urlOf({ scheme, host, port }: Identity): string {
  return `${scheme}://${addressText({ host, port })}`;
}

export function encodeIdentity(identity: Identity): Uint8Array {
  return encoder.encode(JSON.stringify({ ...identityMembers(identity), [KEY_MEMBER]: identity.publicKey }));
}

/** @throws TypeError, SyntaxError if the metadata is not valid */
export function decodeIdentity(bytes: Uint8Array): Identity {
  return readIdentity(new JsonMembers(JSON.parse(decoder.decode(bytes)), 'member'));
}

export function encodeAssignment({ hasDuplicates, leader, publicKeys }: Assignment): Uint8Array {
  return encoder.encode(
    JSON.stringify({
      version: 1,
      error: hasDuplicates ? DUPLICATE_URLS : NO_ERROR,
      ...(leader === null ? {} : { master: leader.memberId, master_identity: identityMembers(leader.identity) }),
      [KEYS_MEMBER]: publicKeys,
    }),
  );
}

/** @throws TypeError, SyntaxError */
export function decodeAssignment(bytes: Uint8Array): Assignment {
  const members = new JsonMembers(JSON.parse(decoder.decode(bytes)), 'assignment');
  const memberId = members.optionalString('master');
  const identity = members.optionalObject('master_identity');
  const publicKeys = members.optionalStrings(KEYS_MEMBER);
  return {
    ...(publicKeys && { publicKeys }),
    hasDuplicates: members.optionalInteger('error') === DUPLICATE_URLS,
    leader: memberId === undefined || identity === undefined ? null : { memberId, identity: readIdentity(identity) },
  };
}

/** Chooses the eligible member with the smallest address. With `isSticky`, the current leader stays if it is a member. */
export function chooseLeader(members: readonly Member[], isSticky: boolean): Assignment {
  const urls = members.map(({ identity }) => urlOf(identity));
  if (new Set(urls).size < urls.length) return { hasDuplicates: true, leader: null };
  const eligible = members.filter(({ identity }) => identity.isEligible);
  const leading = isSticky ? eligible.filter(({ identity }) => identity.isLeader) : [];
  const candidates = leading.length === 1 ? leading : eligible;
  const leader = candidates.toSorted((a, b) => (urlOf(a.identity) < urlOf(b.identity) ? -1 : 1))[0] ?? null;
  const publicKeys = members.flatMap(({ identity }) => identity.publicKey ?? []);
  return { hasDuplicates: false, leader, ...(publicKeys.length > 0 && { publicKeys }) };
}

function identityMembers({ host, port, isEligible, scheme, isLeader }: Identity): object {
  return { version: 1, host, port, master_eligibility: isEligible, scheme, leader: isLeader };
}

function readIdentity(members: JsonMembers): Identity {
  const publicKey = members.optionalString(KEY_MEMBER);
  return {
    ...(publicKey !== undefined && { publicKey }),
    host: members.string('host'),
    port: members.integer('port'),
    scheme: members.optionalString('scheme') === 'https' ? 'https' : 'http',
    isEligible: members.optionalBoolean('master_eligibility') ?? true,
    isLeader: members.optionalBoolean('leader') ?? false,
  };
}
