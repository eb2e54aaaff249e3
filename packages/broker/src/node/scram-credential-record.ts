/** A SCRAM credential that exists when the cluster starts. */
import { metadataRecord, type MetadataRecord } from '@millrace/metadata';
import type { Random } from '@millrace/platform';
import {
  MIN_SCRAM_ITERATIONS,
  saltedPassword,
  scramCredentialKeys,
  type ScramMechanism,
  scramMechanisms,
} from '@millrace/protocol/internal/sasl';

const SALT_BYTES = 24;

export async function scramCredentialRecord(
  mechanism: ScramMechanism,
  name: string,
  password: string,
  random: Random,
): Promise<MetadataRecord> {
  const salt = random.bytes(SALT_BYTES);
  const salted = await saltedPassword(mechanism, password, salt, MIN_SCRAM_ITERATIONS);
  const keys = scramCredentialKeys(mechanism, salted, salt, MIN_SCRAM_ITERATIONS);
  return metadataRecord('UserScramCredentialRecord', 0, { name, mechanism: scramMechanisms[mechanism].code, ...keys });
}
