/** Runs a scenario on both brokers, in every version of its API. */
import { apiByKey } from '@millrace/protocol/internal/apis';
import { type Accepted, acceptedAs } from './accepted.js';
import { compare, type Difference } from './compare.js';
import type { Message, Peer } from './peer.js';
import type { Scenario } from './scenarios/scenario.js';

export interface Peers {
  readonly apache: Peer;
  readonly ours: Peer;
}

export interface Versions {
  readonly min: number;
  readonly max: number;
}

/** For both brokers, which would otherwise delete old records and empty groups, and fence members, at different moments. */
export const commonSettings: Readonly<Record<string, string>> = {
  'log.retention.ms': '-1',
  'log.retention.check.interval.ms': '86400000',
  'offsets.retention.minutes': '10080',
  'offsets.retention.check.interval.ms': '86400000',
  'group.consumer.max.session.timeout.ms': '600000',
  'group.consumer.session.timeout.ms': '600000',
  'group.share.max.session.timeout.ms': '600000',
  'group.share.session.timeout.ms': '600000',
  'group.share.max.record.lock.duration.ms': '600000',
  'group.share.record.lock.duration.ms': '600000',
  // Otherwise it depends on the time which heartbeat gets the new assignment.
  'group.consumer.assignment.interval.ms': '0',
  'group.share.assignment.interval.ms': '0',
};

const LINES_SHOWN = 400;

/** Adds the rows that allowed a difference to `met`. @throws Error with all other differences */
export async function expectSame(
  peers: Peers,
  scenario: Scenario,
  { min, max }: Versions,
  accepted: readonly Accepted[],
  met: Set<Accepted>,
  isLeftOut: (version: number) => boolean = () => false,
): Promise<void> {
  const differences = new Map<string, Difference>();
  for (let version = min; version <= max; version++) {
    if (isLeftOut(version)) continue;
    const tag = `${scenario.name.replace(/[^a-z]+/g, '-')}-v${version}`;
    for (const peer of Object.values(peers)) peer.transcript = [];
    await Promise.all(Object.values(peers).map((peer) => scenario.run(peer, version, tag)));
    compare(differences, peers.apache, peers.ours, tag);
  }
  const unexpected = [...differences.values()].filter((difference) => {
    const row = acceptedAs(difference, accepted);
    if (row !== undefined) met.add(row);
    return row === undefined;
  });
  // Thrown as an error, so that vitest prints the lines completely.
  if (unexpected.length > 0) throw new Error(`${unexpected.length} differences\n${unexpected.slice(0, LINES_SHOWN).map(line).join('\n')}`);
}

function line({ api, about, versions, path, apache, ours }: Difference): string {
  return `${api} v${versions.join(',')}, ${about}: ${path}: Apache ${apache}, ours ${ours}`;
}

/** The versions of each API that clients can call. */
export async function servedVersions(peer: Peer): Promise<Map<string, Versions>> {
  const { apiKeys } = (await peer.call('ApiVersions', 4, '', {
    clientSoftwareName: 'a',
    clientSoftwareVersion: '1',
  })) as Message & {
    apiKeys: { apiKey: number; minVersion: number; maxVersion: number }[];
  };
  return new Map(
    apiKeys.map(({ apiKey, minVersion, maxVersion }) => {
      const { name, minVersion: min } = apiByKey(apiKey)!;
      return [name, { min: Math.max(min, minVersion), max: maxVersion }] as const;
    }),
  );
}
