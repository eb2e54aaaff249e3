/** SCRAM credentials of users. */
import type { Admin, ScramMechanism, UserScramCredentials } from '@millrace/admin';
import { succeeded } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import type { ConfigChange } from './config-changes.js';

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

/** The name of a change is the mechanism, its value `[iterations=n,]password=text`. -1 iterations mean the default. */
export async function alterCredentials(user: string, changes: readonly ConfigChange[], admin: Admin): Promise<void> {
  const results = await admin.alterUserScramCredentials(
    changes.map(({ name, value }) => ({ user, mechanism: name as ScramMechanism, ...(value !== null && credentialOf(name, value)) })),
  );
  succeeded(results);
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
