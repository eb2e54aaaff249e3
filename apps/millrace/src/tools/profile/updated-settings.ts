/** Merges the changes of `profile update`. Credentials belong to the addresses for which they were given, and never follow to new ones. */
import { ADDRESS_MAP_SETTING, REGISTRY_SETTING } from '../../cli/profiles.js';
import { ToolError } from '../../cli/tool.js';

type Properties = Readonly<Record<string, string>>;

const JAAS = 'sasl.jaas.config';
/** The endpoint for tokens gets the client secret. */
const brokerAddresses = ['bootstrap.servers', ADDRESS_MAP_SETTING, 'sasl.oauthbearer.token.endpoint.url'];
const brokerCredential =
  /^sasl\.jaas\.config$|^sasl\.oauthbearer\..*(?:credentials\.client\.secret|file)$|^ssl\.keystore\.(?:location|key)$/;
const registryCredential = /(?:^|\.)(?:basic\.auth\.user\.info|bearer\.auth\.token)$/;

/**
 * Unused credentials count too, because a later update could turn them on.
 * @param hasNewUser whether `--sasl-user` replaces the JAAS setting
 * @throws ToolError if an address changes without its credentials
 */
export function updatedSettings(name: string, old: Properties, changes: Properties, hasNewUser: boolean): Record<string, string> {
  const isChanged = (key: string): boolean => key in changes && changes[key] !== old[key];
  const refusal = (address: string, remedy: string): ToolError =>
    new ToolError(
      `A new ${address} needs the credentials of the profile ${name} again. ${remedy}. ` +
        'If the new address needs other credentials or none, delete the profile and create it again.',
    );
  const address = brokerAddresses.find(isChanged);
  const missing = namesIn(old, brokerCredential).filter((key) => !(key in changes) && !(key === JAAS && hasNewUser));
  if (address !== undefined && missing.length > 0)
    throw refusal(address, `Add ${missing.join() === JAAS ? '--sasl-user, or ' : ''}--command-config with ${missing.join(' and ')}`);
  if (!hasRegistryCredentials(changes)) {
    if (isChanged(REGISTRY_SETTING) && hasRegistryCredentials(old))
      throw refusal(REGISTRY_SETTING, 'Add --command-config with basic.auth.user.info');
    return { ...old, ...changes };
  }
  // The old credentials would win over new ones in the URL, or under the other name of the setting.
  return { ...Object.fromEntries(Object.entries(old).filter(([key]) => !registryCredential.test(key))), ...changes };
}

function namesIn(properties: Properties, pattern: RegExp): string[] {
  return Object.keys(properties).filter((key) => pattern.test(key) && properties[key] !== '');
}

function hasRegistryCredentials(properties: Properties): boolean {
  return namesIn(properties, registryCredential).length > 0 || properties[REGISTRY_SETTING]?.includes('@') === true;
}
