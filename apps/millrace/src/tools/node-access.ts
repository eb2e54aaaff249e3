/** What `apply`, `configs` and `acls` share to keep the nodes from being locked out. */
import type { Admin, ScramMechanism } from '@millrace/admin';
import type { Lockouts } from '@millrace/doctor/lockouts';
import { Option } from 'commander';
import { withAdmin } from '../cli/cluster.js';
import { type CommonOptions, propertiesFile } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';

/** Returns null if the listener does not offer the mechanism. */
export type PasswordCheck = (user: string, mechanism: ScramMechanism, password: string) => Promise<boolean | null>;

export function lockoutOption(): Option {
  return new Option('--allow-lockout', 'make the change even if it locks out the user of the brokers');
}

/** @param reason as `Lockouts` gives it */
export function lockoutRefusal(reason: string): string {
  return `${reason}. If you mean that, add --allow-lockout`;
}

/** While no broker runs, a change through a controller gets only a warning, because it may be the repair. */
export async function readLockouts(admin: Admin, flags: Pick<CommonOptions, 'bootstrapController'>, io: ToolIo): Promise<Lockouts> {
  const doctor = await import('@millrace/doctor/lockouts');
  if (flags.bootstrapController === undefined) return doctor.Lockouts.of(admin);
  // Only the active controller knows the users of the brokers, and this waits for its election.
  await admin.describeMetadataQuorum();
  const lockouts = await doctor.Lockouts.of(admin);
  if (lockouts.knowsNoBroker)
    io.err('Warning: no running broker has reported its user to the controller, so this change can lock out the brokers unnoticed.');
  return lockouts;
}

/** Setting the same password again would change nothing, so leaving it is right in both cases. */
export function uncomparedPassword(user: string, mechanism: string): string {
  return (
    `The password of ${user} stays as it is: the brokers authenticate with it, and this listener does not support ${mechanism} to compare it. ` +
    'To set it anyway, add --allow-lockout.'
  );
}

/** Kafka returns nothing about a password, so only an authentication can compare it. */
export function passwordCheck(flags: CommonOptions, io: ToolIo): PasswordCheck {
  const usesSasl = /^SASL_/i.test(propertiesFile(io, flags.commandConfig)['security.protocol'] ?? '');
  const unsupported = new Set<string>();
  return async (username, mechanism, password) => {
    if (!usesSasl || unsupported.has(mechanism)) return null;
    const { jaasText } = await import('@millrace/config');
    const loginModule = 'org.apache.kafka.common.security.scram.ScramLoginModule';
    const options = new Map(Object.entries({ username, password }));
    const overrides = { 'sasl.mechanism': mechanism, 'sasl.jaas.config': jaasText({ loginModule, options }) };
    try {
      await withAdmin(flags, { ...io, err: () => {} }, (admin) => admin.describeCluster(), { overrides });
      return true;
    } catch (error) {
      if ((error as Error).name === 'SASL_AUTHENTICATION_FAILED') return false;
      if ((error as Error).name !== 'UNSUPPORTED_SASL_MECHANISM') throw error;
      unsupported.add(mechanism);
      return null;
    }
  };
}
