/** A broker must not run without the protection that its settings ask for. Protection that is not supported yet stops the start. */
import type { BrokerConfig } from './broker-config.js';
import { supportedClasses } from './oauth-settings.js';
import { parseValue } from './parse-value.js';
import type { ConfigProblem } from './problem.js';
import { saslProblems } from './sasl-settings.js';
import { isSecretSetting } from './secrets.js';
import { brokerTable } from './tables/broker.js';
import { brokerSettingEffect, isListenerLimit, withoutListenerPrefix } from './tables/effects.js';

export function missingProtection(config: BrokerConfig): ConfigProblem[] {
  return [...protectiveSettings(config), ...misspelledListeners(config), ...saslProblems(config)];
}

/** Why a node would ignore the protection that this new dynamic setting asks for; null if it would not. */
export function dynamicProtectionProblem(name: string, text: string): string | null {
  if (!isSupported(name, text)) return `${name}: this protection is not supported yet`;
  if (hasIgnoredCapitals(name) || (isListenerLimit(name) && name !== name.toLowerCase())) return capitalsReason(name);
  const base = withoutListenerPrefix(name);
  const isFixed = base !== name && /^(ssl|sasl|connections\.max\.reauth)\./.test(base) && brokerTable.get(base)?.update === 'read-only';
  return isFixed ? `Cannot update these configs dynamically: [${name}]. Set it in server.properties and restart the node` : null;
}

function isSupported(name: string, text: string): boolean {
  const isKnown = supportedClasses[withoutListenerPrefix(name)]?.includes(text.trim()) ?? brokerSettingEffect(name) !== 'protects';
  return isKnown || isDefault(name, text);
}

function protectiveSettings(config: BrokerConfig): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  for (const [name, { text, origin }] of config.layers.static) {
    if (isSupported(name, text)) continue;
    problems.push({
      name,
      value: isSecretSetting(name) ? '[hidden]' : text,
      reason: brokerTable.has(withoutListenerPrefix(name))
        ? 'this protection is not supported yet. Remove the setting to run without it'
        : 'Apache Kafka has no such setting, and the protection that it names is not supported yet. Correct its name, or remove it',
      allowed: null,
      origin,
    });
  }
  return problems;
}

function misspelledListeners({ layers }: BrokerConfig): ConfigProblem[] {
  return [...layers.static].flatMap(([name, { origin }]) => {
    if (!hasIgnoredCapitals(name) || layers.static.has(name.toLowerCase())) return [];
    return [{ name, value: null, reason: capitalsReason(name), allowed: null, origin }];
  });
}

/** Apache Kafka ignores `listener.name.SSL.ssl.client.auth=required`, and lets everybody in. */
function hasIgnoredCapitals(name: string): boolean {
  const base = withoutListenerPrefix(name);
  return base !== name && name !== name.toLowerCase() && /^(ssl|sasl|connections\.max\.reauth)\./.test(base);
}

function capitalsReason(name: string): string {
  return `${name} would have no effect: write it as ${name.toLowerCase()}`;
}

function isDefault(name: string, text: string): boolean {
  const setting = brokerTable.get(name);
  if (setting === undefined) return false;
  const [given, standard] = [parseValue(setting, text), parseValue(setting, setting.default)];
  return given.ok && standard.ok && given.parsed.text === (standard.parsed.text ?? '');
}
