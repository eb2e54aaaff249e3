/** `kafka-storage format --add-scram`: credentials that exist when the cluster starts, such as those of its own nodes. */
import { metadataRecord, type MetadataRecord } from '@millrace/metadata';
import type { Random } from '@millrace/platform';
import {
  MAX_SCRAM_ITERATIONS,
  MIN_SCRAM_ITERATIONS,
  saltedPassword,
  scramCredentialKeys,
  type ScramMechanism,
  scramMechanisms,
} from '@millrace/protocol/internal/sasl';
import { ToolError } from '../../cli/tool.js';

const SALT_BYTES = 24;
const known: ReadonlySet<string> = new Set(['name', 'salt', 'iterations', 'password', 'saltedpassword']);

/** Parses `SCRAM-SHA-256=[name=alice,password=secret,iterations=8192]`. Errors never have a password. */
export async function scramRecord(text: string, random: Random): Promise<MetadataRecord> {
  const [, name = '', content] = /^\s*([^=]*)=\[(.*)\]\s*$/s.exec(text) ?? [];
  if (content === undefined) throw new ToolError('--add-scram: expected SCRAM-SHA-256=[name=…,password=…]');
  if (!Object.hasOwn(scramMechanisms, name)) throw new ToolError(`The add-scram mechanism ${name} is not supported.`);
  const mechanism = name as ScramMechanism;
  const given = new Map(content.split(',').map(component));
  const unknown = [...given.keys()].filter((key) => !known.has(key));
  if (unknown.length > 0) throw new ToolError(`Unknown SCRAM configurations: ${unknown.join(', ')}`);
  const user = given.get('name');
  if (user === undefined) throw new ToolError("You must supply 'name' to add-scram");
  const iterations = iterationsOf(given.get('iterations'), mechanism);
  const salt = given.has('salt') ? base64(given, 'salt') : random.bytes(SALT_BYTES);
  const password = given.get('password');
  if (password === undefined && !given.has('saltedpassword')) {
    throw new ToolError("You must supply one of 'password' or 'saltedpassword' to add-scram");
  }
  if (password === undefined && !given.has('salt')) throw new ToolError("You must supply 'salt' with 'saltedpassword' to add-scram");
  const salted = password === undefined ? base64(given, 'saltedpassword') : await saltedPassword(mechanism, password, salt, iterations);
  const { code } = scramMechanisms[mechanism];
  return metadataRecord('UserScramCredentialRecord', 0, {
    name: user,
    mechanism: code,
    ...scramCredentialKeys(mechanism, salted, salt, iterations),
  });
}

/** Quotes around a value are optional. */
function component(text: string): [string, string] {
  const split = text.indexOf('=');
  if (split < 0) throw new ToolError('--add-scram: expected name=value between the commas. A password cannot contain a comma');
  return [text.slice(0, split), text.slice(split + 1).replace(/^"(.*)"$/s, '$1')];
}

function iterationsOf(text: string | undefined, mechanism: ScramMechanism): number {
  if (text === undefined) return MIN_SCRAM_ITERATIONS;
  if (!/^[+-]?\d{1,9}$/.test(text)) throw new ToolError(`Failed to parse iterations count: ${text}`);
  const iterations = Number(text);
  const limit =
    iterations < MIN_SCRAM_ITERATIONS
      ? `>= ${MIN_SCRAM_ITERATIONS}`
      : iterations > MAX_SCRAM_ITERATIONS
        ? `<= ${MAX_SCRAM_ITERATIONS}`
        : null;
  if (limit !== null) throw new ToolError(`The 'iterations' value must be ${limit} for add-scram using ${mechanism}`);
  return iterations;
}

function base64(given: ReadonlyMap<string, string>, name: string): Uint8Array {
  const text = given.get(name) ?? '';
  if (!/^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}(?:==)?|[A-Za-z\d+/]{3}=?)?$/.test(text))
    throw new ToolError(`--add-scram: ${name} is not valid base64`);
  return Buffer.from(text, 'base64');
}
