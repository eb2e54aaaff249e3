/** The first voters of a dynamic quorum (KIP-853). */
import { addressOf } from '@millrace/text/address';

export interface InitialVoter {
  id: number;
  directoryId: string;
  host: string;
  port: number;
}

/** Parses `id@host:port:directory`, separated by commas. @throws Error that begins with `place` */
export function parseInitialVoters(text: string, place: string): InitialVoter[] {
  const voters = text.split(',').map((entry) => {
    const [, id, server = '', directoryId = ''] = /^(\d{1,10})@(.+):([^:]+)$/.exec(entry.trim()) ?? [];
    const address = addressOf(server);
    if (address === null || address.host === '') throw new Error(`${place}: ${entry} is not of the form id@host:port:directory`);
    if (!/^[A-Za-z0-9_-]{22}$/.test(directoryId))
      throw new Error(
        `${place}: directory ID ${directoryId} does not appear to be a valid UUID: it must be 22 characters of base64, as \`kafka-storage random-uuid\` prints`,
      );
    return { id: Number(id), ...address, directoryId };
  });
  if (new Set(voters.map((voter) => voter.id)).size < voters.length) throw new Error(`${place}: a node ID is given twice`);
  return voters;
}
