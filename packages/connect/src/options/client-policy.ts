/** What the config of a connector may ask of Kafka clients: the policy for overrides (KIP-458), and the allow-lists of OAuth. */
import { ConfigError } from '../errors.js';
import { clientClassRules } from '../settings/other-settings.js';
import { ALLOWED_FILES, ALLOWED_URLS } from '../settings/protection-settings.js';
import { refusedOptions, type OptionProblem } from './option-rules.js';
import { listOf, type Config } from './option.js';

const POLICY = 'connector.client.config.override.policy';
const policyName =
  /^(?:org\.apache\.kafka\.connect\.connector\.policy\.)?(All|None|Principal|Allowlist)(?:ConnectorClientConfigOverridePolicy)?$/;

/** A client sends these files to these URLs (CVE-2025-27817). Any prefix counts, because connectors also make clients of their own. */
const guarded = [
  [ALLOWED_URLS, /sasl\.oauthbearer\.(?:token|jwks)\.endpoint\.url$/],
  [ALLOWED_FILES, /sasl\.oauthbearer\.assertion\.(?:private\.key\.|template\.)?file$/],
] as const;

export function clientProblems(connector: Config, worker: Config): OptionProblem[] {
  const { policy, allowed } = overridePolicy(worker);
  const overrides = Object.keys(connector).flatMap((name) => {
    const setting = /^(?:producer|consumer|admin)\.override\.(.*)$/s.exec(name)?.[1];
    if (setting === undefined || allowed === null || allowed.includes(setting)) return [];
    return [{ name, message: `The '${policy}' policy does not allow '${setting}' to be overridden in the connector configuration.` }];
  });
  return [...overrides, ...oauthProblems(connector, worker), ...refusedOptions(clientClassRules, connector)];
}

/** `allowed` is null if everything is. @throws ConfigError */
export function overridePolicy(worker: Config): { readonly policy: string; readonly allowed: readonly string[] | null } {
  const policy = policyName.exec(worker[POLICY]?.trim() ?? 'All')?.[1];
  if (policy === undefined) throw new ConfigError(`${POLICY}=${worker[POLICY]}: expected All, None, Principal or Allowlist`);
  if (policy === 'Principal') return { policy, allowed: ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config'] };
  if (policy === 'Allowlist') return { policy, allowed: listOf(worker['connector.client.config.override.allowlist']) };
  return { policy, allowed: policy === 'All' ? null : [] };
}

export function oauthProblems(config: Config, worker: Config): OptionProblem[] {
  return guarded.flatMap(([list, pattern]) =>
    itemsOf(config, pattern)
      .filter(([, item]) => !listOf(worker[list]).includes(item))
      .map(([name]) => ({ name, message: `The value of ${name} is not allowed. Add it to ${list} in the settings of the worker.` })),
  );
}

/** The allow-lists of a worker that has none: they allow what its operator has written in these configs. */
export function defaultAllowLists(trusted: readonly Config[]): Config {
  return Object.fromEntries(
    guarded.map(([list, pattern]) => [list, trusted.flatMap((config) => itemsOf(config, pattern).map(([, item]) => item)).join()]),
  );
}

/** The matching settings, with their values as a list holds them. */
function itemsOf(config: Config, pattern: RegExp): (readonly [string, string])[] {
  return Object.entries(config).flatMap(([name, value]) =>
    pattern.test(name) && value.trim() !== '' ? [[name, value.trim().replaceAll(',', '%2C')] as const] : [],
  );
}
