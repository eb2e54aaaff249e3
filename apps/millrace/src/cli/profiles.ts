/**
 * A profile stands for the flags that locate a cluster. It is a file for `--command-config` that also has the addresses. A tool refuses any
 * other address together with a profile, because the credentials of the profile would be sent there.
 */
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import type { ToolIo } from './io.js';
import { propertiesFile } from './properties-file.js';
import { ToolError } from './tool.js';

export interface ProfileFlags {
  /** After `parseFlags`, also the name from `MILLRACE_PROFILE`. */
  profile?: string | undefined;
  /** The schema registry of that profile, with its credentials. */
  registryOfProfile?: string | undefined;
}

export const PROFILE_VARIABLE = 'MILLRACE_PROFILE';
export const PROFILE_SUFFIX = '.properties';
export const REGISTRY_SETTING = 'schema.registry.url';
export const ADDRESS_MAP_SETTING = 'millrace.address.map';

export function profileDirectory({ environment }: ToolIo, platform: string = process.platform): string {
  const home = environment['HOME'] || homedir();
  const ofSystem: Readonly<Record<string, string>> = {
    win32: environment['APPDATA'] || join(homedir(), 'AppData', 'Roaming'),
    darwin: join(home, 'Library', 'Application Support'),
  };
  // A relative path would make the profiles depend on the working directory.
  const given = environment['XDG_CONFIG_HOME'] ?? '';
  return join(isAbsolute(given) ? given : (ofSystem[platform] ?? join(home, '.config')), 'millrace', 'profiles');
}

export function profilePath(name: string, io: ToolIo): string {
  if (!/^\w[\w.-]{0,99}$/.test(name))
    throw new ToolError(
      `'${name}' is not a valid profile name: expected up to 100 letters, digits, _, . or -, without . or - at the start`,
    );
  return join(profileDirectory(io), name + PROFILE_SUFFIX);
}

export function existingProfilePath(name: string, io: ToolIo): string {
  const path = profilePath(name, io);
  if (io.exists(path)) return path;
  throw new ToolError(`There is no profile ${name} in ${profileDirectory(io)}. \`millrace profile list\` lists the profiles.`);
}

/** The values that the profile gives to the flags of a tool. */
export function flagsOfProfile(profile: string, io: ToolIo): object {
  if (io.environment['MILLRACE_BOOTSTRAP_SERVERS']) throw refusalWithProfile(profile, 'MILLRACE_BOOTSTRAP_SERVERS');
  const path = existingProfilePath(profile, io);
  const properties = propertiesFile(io, path);
  const bootstrapServer = properties['bootstrap.servers'];
  if (!bootstrapServer) throw new ToolError(`${path}: bootstrap.servers is missing`);
  const map = properties[ADDRESS_MAP_SETTING];
  return { profile, bootstrapServer, commandConfig: path, ...(map && { mapAddress: [map] }), registryOfProfile: registryIn(properties) };
}

/** All tools take credentials in the URL. Confluent's files for clients have them in a setting of their own. */
export function registryIn(properties: Readonly<Record<string, string>>): string | undefined {
  const urls = properties[REGISTRY_SETTING];
  if (!urls) return undefined;
  const userInfo = properties['schema.registry.basic.auth.user.info'] ?? properties['basic.auth.user.info'];
  const withCredentials = (text: string): string => {
    // The text may have a password, so the error does not repeat it.
    if (!/^https?:\/\//i.test(text) || !URL.canParse(text))
      throw new ToolError('The schema registry of a profile must be a URL such as https://registry.example:8081');
    if (userInfo === undefined) return text;
    const url = new URL(text);
    const [username = '', ...password] = userInfo.split(':');
    url.username = encodeURIComponent(username);
    url.password = encodeURIComponent(password.join(':'));
    return url.href;
  };
  return urls
    .split(',')
    .map((text) => withCredentials(text.trim()))
    .join();
}

/** The registry of the profile. Without a profile, it is `given`, which comes from a flag, a property or the environment. */
export function chosenRegistry({ profile, registryOfProfile }: ProfileFlags, given: string | undefined): string | undefined {
  if (profile === undefined) return given;
  if (given) throw refusalWithProfile(profile, `the schema registry in a flag, in ${REGISTRY_SETTING} or in SCHEMA_REGISTRY_URL`);
  return registryOfProfile;
}

/** For a tool that needs a registry and has none. The schema IDs of a registry on this machine would be wrong in the cluster of a profile. */
export function defaultRegistry({ profile }: ProfileFlags): string {
  if (profile === undefined) return 'http://localhost:8081';
  throw new ToolError(
    `The profile ${profile} has no schema registry. Add one with \`millrace profile update ${profile} --schema-registry URL\`.`,
  );
}

export function refusalWithProfile(profile: string, other: string): ToolError {
  return new ToolError(
    `The profile ${profile} cannot be used together with ${other}. Remove that, or run without --profile and ${PROFILE_VARIABLE}.`,
  );
}
