/** SCRAM credentials of users. */
import type { Admin, ScramMechanism, UserScramCredentials } from '@millrace/admin';
import { succeeded } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { lockoutRefusal, passwordCheck, uncomparedPassword, readLockouts } from '../node-access.js';
import type { ConfigChange } from './config-changes.js';
import type { ConfigsOptions } from './configs-options.js';

/** Without a password, it deletes the credential. */
interface Alteration {
  readonly user: string;
  readonly mechanism: ScramMechanism;
  readonly iterations?: number;
  readonly password?: string;
}

const MIN_ITERATIONS = 4096;

/** Null means all users. Users without credentials are left out. */
export async function describeCredentials(users: readonly string[] | null, admin: Admin): Promise<UserScramCredentials[]> {
  return succeeded((await admin.describeUserScramCredentials(users)).filter(({ error }) => error?.name !== 'RESOURCE_NOT_FOUND'));
}

export function printCredentials(described: readonly UserScramCredentials[], io: ToolIo): void {
  for (const { user, credentials } of described) {
    const list = credentials.map(({ mechanism, iterations }) => `${mechanism}=iterations=${iterations}`);
    io.out(`SCRAM credential configs for user-principal '${user}' are ${list.join(', ')}`);
  }
}

/**
 * The name of a change is the mechanism, its value `[iterations=n,]password=text`. -1 iterations mean the default.
 * Returns whether all changes were made.
 */
export async function alterCredentials(
  user: string,
  changes: readonly ConfigChange[],
  options: ConfigsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<boolean> {
  const wanted = changes.map(({ name, value }) => ({
    user,
    mechanism: name as ScramMechanism,
    ...(value !== null && credentialOf(name, value)),
  }));
  const alterations = options.allowLockout ? wanted : await withoutLockout(wanted, options, admin, io);
  if (alterations.length > 0) await admin.alterUserScramCredentials(alterations);
  return alterations.length === wanted.length;
}

/** @throws ToolError if an alteration is known to lock out the nodes */
async function withoutLockout(wanted: readonly Alteration[], options: ConfigsOptions, admin: Admin, io: ToolIo): Promise<Alteration[]> {
  const lockouts = await readLockouts(admin, options, io);
  const isHarmless = async ({ user, mechanism, password }: Alteration): Promise<boolean> => {
    const reason = lockouts.ofCredential(user, mechanism);
    if (reason === null) return true;
    const isSame = password === undefined ? false : await passwordCheck(options, io)(user, mechanism, password);
    if (isSame === false) throw new ToolError(`Nothing was changed: ${lockoutRefusal(reason)}`);
    if (isSame === null) io.err(`Warning: ${uncomparedPassword(user, mechanism)}`);
    return isSame === true;
  };
  const harmless: Alteration[] = [];
  for (const alteration of wanted) if (await isHarmless(alteration)) harmless.push(alteration);
  return harmless;
}

function credentialOf(mechanism: string, text: string): { iterations: number; password: string } {
  const match = /^(?:iterations=(-?\d+),)?password=(.*)$/s.exec(text);
  if (match === null)
    throw new ToolError(`Invalid credential property ${mechanism}: it must be of the form [iterations=${MIN_ITERATIONS},password=…]`);
  const iterations = match[1] === undefined || match[1] === '-1' ? MIN_ITERATIONS : Number(match[1]);
  if (iterations < MIN_ITERATIONS)
    throw new ToolError(`Iterations ${iterations} is less than the minimum ${MIN_ITERATIONS} required for ${mechanism}`);
  const password = match[2] ?? '';
  if (password === '') throw new ToolError(`${mechanism}: the password is empty`);
  return { iterations, password };
}
