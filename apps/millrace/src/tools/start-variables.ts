/** The `KAFKA_…` variables that `millrace start` takes as settings. */
import { LOCAL_NODE, type ToolIo } from '../cli/io.js';

/** The flags decide where the node listens and keeps its data. Variables for TLS and logins in a shell are meant for clients. */
const notTaken =
  /^(?:process\.roles$|(?:node|broker)\.id$|log\.dirs?$|metadata\.log\.dir$|controller\.quorum\.(?:voters|boot)|ssl\.|sasl\.)|listener|security|secret/;

/** Returns `key=value` for each, and says which are taken and which are not. */
export async function overridesOfEnvironment(io: ToolIo): Promise<string[]> {
  // A node of a local cluster gets them from its parent.
  if (io.environment[LOCAL_NODE] !== undefined || !Object.keys(io.environment).some((name) => name.startsWith('KAFKA_'))) return [];
  const { brokerTable, settingsOfEnvironment } = await import('@millrace/config');
  const settings = [...settingsOfEnvironment(io.environment)].filter(([name]) => brokerTable.has(name) || name.startsWith('listener.'));
  const [taken, others] = [settings.filter(([name]) => !notTaken.test(name)), settings.filter(([name]) => notTaken.test(name))];
  const variables = (some: typeof settings): string => some.map(([, { origin }]) => origin).join(', ');
  if (taken.length > 0) io.err(`Settings from the environment: ${variables(taken)}`);
  if (others.length > 0) io.err(`No effect on millrace start: ${variables(others)}. Use its flags or --override.`);
  return taken.map(([name, { text }]) => `${name}=${text}`);
}
