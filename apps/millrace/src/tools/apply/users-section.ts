/** `users` of a cluster file: SCRAM credentials. Kafka returns nothing about a password, so only an authentication can compare it. */
import type { Admin, ScramMechanism } from '@millrace/admin';
import { succeeded } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { lockoutRefusal, uncomparedPassword } from '../node-access.js';
import { type Change, type Entry, type Plan, type Section, sortedBy, type Target } from './section.js';
import type { Field } from './yaml-field.js';

interface Credential {
  readonly user: string;
  readonly mechanism: ScramMechanism;
  readonly iterations: number | undefined;
}

interface WantedUser extends Entry, Credential {
  readonly resource: string;
  /** The field `env` or `file`. */
  readonly secret: Field | undefined;
}

const MIN_ITERATIONS = 4096;
const MAX_ITERATIONS = 16_384;
/** Each comparison of a password opens connections, and brokers can limit those of one address. */
const LOGINS_AT_ONCE = 4;

export const usersSection: Section<WantedUser> = {
  permissions: 'Describe and Alter on the cluster',

  read(at) {
    const { name, mechanism, iterations, password } = at.members(['name'], ['password', 'mechanism', 'iterations']);
    const [secret, ...others] = password?.value instanceof Map ? password.entries() : [];
    if (password !== undefined && (others.length > 0 || (secret?.name !== 'env' && secret?.name !== 'file')))
      throw password.expected('{ env: VARIABLE } or { file: path }. A password itself does not belong in this file');
    // A user without a password is only listed, and an exported file can have any name.
    if (secret !== undefined && /\P{ASCII}/u.test(name.text()))
      throw name.expected('a name in ASCII, because no other can authenticate with SCRAM');
    const credential: Credential = {
      user: name.text(),
      mechanism: mechanism?.choice(['SCRAM-SHA-256', 'SCRAM-SHA-512']) ?? 'SCRAM-SHA-512',
      iterations: iterations?.wholeNumber(MIN_ITERATIONS, MAX_ITERATIONS),
    };
    return { at, resource: userText(credential), ...credential, secret };
  },

  async plan(entries, target, plan) {
    const existing = new Map((await existingCredentials(target.admin)).map((one) => [userText(one), one]));
    await plan.attemptEach(
      entries.map((wanted) => ({ at: wanted.secret ?? wanted.at, wanted })),
      ({ wanted }, own) => planUser(wanted, existing.get(wanted.resource), target, own),
      LOGINS_AT_ONCE,
    );
    for (const { resource } of entries) existing.delete(resource);
    for (const [resource, { user, mechanism }] of existing) {
      if (target.prunes && user === target.ownUser)
        throw new Error(`--prune would delete ${resource}, as whom this tool runs. List it; it needs no password`);
      const lockout = target.prunes ? (await target.lockouts()).ofCredential(user, mechanism) : null;
      if (lockout !== null)
        throw new Error(`--prune would delete ${resource}. List it; it needs no password. Otherwise ${lockoutRefusal(lockout)}`);
      plan.prune(target, {
        phase: 'delete',
        changes: [{ action: 'delete', resource, warning: 'clients and brokers that use it cannot authenticate' }],
        run: () => target.admin.alterUserScramCredentials([{ user, mechanism }]),
      });
    }
  },

  async export({ admin }) {
    return (await existingCredentials(admin)).map(({ user, mechanism, iterations }) => ({
      name: user,
      mechanism,
      ...(iterations !== MIN_ITERATIONS && { iterations }),
    }));
  },
};

async function planUser(wanted: WantedUser, found: Credential | undefined, target: Target, plan: Plan): Promise<void> {
  const { resource, user, mechanism, secret, iterations = found?.iterations } = wanted;
  if (secret === undefined && found !== undefined && found.iterations === iterations) return;
  const text = secret === undefined ? '' : secretText(secret, target.io);
  // Editors and `echo` end a text with a line break, which is not part of the password.
  let password = text.replace(/\r?\n$/, '');
  if (password === '') {
    if (target.isDevelopment) return void plan.notes.push(`The ${resource} is skipped, because its password is missing.`);
    if (secret === undefined) throw new Error(`${resource} needs a password to be ${found === undefined ? 'created' : 'changed'}`);
    // A template may have put the password in place of the name, so only a usual name of a variable is printed.
    const name = /^[A-Z]+(?:_[A-Z\d]+)*$/.test(secret.text()) ? ` ${secret.text()}` : '';
    const source = secret.name === 'env' ? `environment variable${name}` : `file ${secret.path()}`;
    throw new Error(`the ${source} with the password of ${user} is missing or empty`);
  }
  // Clients that read the same variable may log in with the line break.
  if (found !== undefined && secret?.name === 'env' && text !== password && (await target.acceptsPassword(user, mechanism, text))) {
    plan.notes.push(`The password of ${user} ends with a line break in the cluster. To remove it there, remove it from the variable.`);
    password = text;
  }
  const isSame = found === undefined ? false : await target.acceptsPassword(user, mechanism, password);
  const lockout = found === undefined || isSame === true ? null : (await target.lockouts()).ofCredential(user, mechanism);
  if (lockout !== null) {
    if (isSame === false) throw new Error(`the password of ${user} differs from that in the cluster, and ${lockoutRefusal(lockout)}`);
    plan.notes.push(uncomparedPassword(user, mechanism));
    return;
  }
  const changes: Change[] = [];
  if (found === undefined) changes.push({ action: 'create', resource });
  else if (found.iterations !== iterations)
    changes.push({ action: 'update', resource, detail: `iterations ${found.iterations} -> ${iterations}` });
  else if (isSame === true) return;
  else if (isSame === false) changes.push({ action: 'update', resource, detail: 'password' });
  else plan.notes.push(`This listener does not support ${mechanism}, so passwords cannot be compared. Applying the file sets them again.`);
  const run = (): Promise<unknown> => target.admin.alterUserScramCredentials([{ user, mechanism, password, iterations }]);
  plan.steps.push({ phase: user === target.ownUser ? 'login' : 'write', changes, run });
}

function secretText(secret: Field, io: ToolIo): string {
  if (secret.name === 'env') return Object.hasOwn(io.environment, secret.text()) ? (io.environment[secret.text()] ?? '') : '';
  return io.exists(secret.path()) ? io.readText(secret.path()) : '';
}

async function existingCredentials(admin: Admin): Promise<Credential[]> {
  const all = succeeded(await admin.describeUserScramCredentials(null)).flatMap(({ user, credentials }) =>
    credentials.flatMap(({ mechanism, iterations }) => (mechanism === 'UNKNOWN' ? [] : { user, mechanism, iterations })),
  );
  return sortedBy(all, userText);
}

function userText({ user, mechanism }: Credential): string {
  return `user ${user} (${mechanism})`;
}
