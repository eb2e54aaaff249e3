/** Every client loads this table, and only one that authenticates loads scram.ts. */
export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

interface ScramParameters {
  /** Its code in requests and in the metadata log. */
  readonly code: number;
  readonly digest: 'sha256' | 'sha512';
  readonly keyBytes: number;
}

export const scramMechanisms: Readonly<Record<ScramMechanism, ScramParameters>> = {
  'SCRAM-SHA-256': { code: 1, digest: 'sha256', keyBytes: 32 },
  'SCRAM-SHA-512': { code: 2, digest: 'sha512', keyBytes: 64 },
};
