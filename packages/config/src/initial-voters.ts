/** The first voters of a dynamic quorum (KIP-853). */

export interface InitialVoter {
  id: number;
  directoryId: string;
  host: string;
  port: number;
}

/** Parses `id@host:port:directory`, separated by commas. @throws Error that begins with `place` */
export function parseInitialVoters(text: string, place: string): InitialVoter[] {
  const voters = text.split(',').map((entry) => {
    const match = /^(\d{1,10})@(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5}):(.+)$/.exec(entry.trim());
    if (match === null || Number(match[4]) > 65535) throw new Error(`${place}: ${entry} is not of the form id@host:port:directory`);
    const directoryId = match[5] ?? '';
    if (!/^[A-Za-z0-9_-]{22}$/.test(directoryId))
      throw new Error(
        `${place}: directory ID ${directoryId} does not appear to be a valid UUID: it must be 22 characters of base64, as \`kafka-storage random-uuid\` prints`,
      );
    return { id: Number(match[1]), host: match[2] ?? match[3] ?? '', port: Number(match[4]), directoryId };
  });
  if (new Set(voters.map((voter) => voter.id)).size < voters.length) throw new Error(`${place}: a node ID is given twice`);
  return voters;
}
