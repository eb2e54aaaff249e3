/**
 * Checks the dynamic settings of brokers (KIP-226). A change is checked before it is stored, and every node checks the stored settings
 * again: another release may have written them, and the controller does not know the files of other nodes.
 */
import { checkLogsAndBounds, dynamicListenersProblem } from './broker-checks.js';
import { brokerConfig, type BrokerConfig, type BrokerLayers } from './broker-config.js';
import { parseValue } from './parse-value.js';
import type { ConfigProblem } from './problem.js';
import type { Setting } from './setting.js';
import { brokerTable } from './tables/broker.js';
import { connectionLimits, withoutListenerPrefix } from './tables/effects.js';
import { brokerQuotas } from './tables/run-time.js';
import { topicSettings } from './tables/topic.js';

/** The dynamic settings that add and remove listeners. */
export const listenerSettings: readonly string[] = ['listeners', 'listener.security.protocol.map'];

/** Dynamic settings that one rule checks together. */
const pairs: readonly (readonly string[])[] = [
  ['log.cleaner.dedupe.buffer.size', 'log.cleaner.threads'],
  ['max.connections.per.ip', 'max.connections.per.ip.overrides'],
];

/** Why no broker can use this dynamic setting, whatever its other settings are. Null if one can, or if the name is unknown. */
export function dynamicValueProblem(name: string, text: string): ConfigProblem | null {
  const base = withoutListenerPrefix(name);
  const setting = brokerTable.get(base) ?? brokerQuotas.find((quota) => quota.name === name);
  if (setting === undefined) return null;
  if (base === name && (setting.update ?? 'read-only') === 'read-only')
    return { name, value: null, reason: `Cannot update these configs dynamically: [${name}]`, allowed: null, origin: null };
  // Topics inherit the value, and some of their settings allow less.
  const inheriting = topicSettings.filter(({ serverSynonyms }) => serverSynonyms?.[0]?.name === name);
  // With a limit of 0, the broker would not accept the connection that brings the correction.
  const own: Setting = connectionLimits.includes(base) ? { ...setting, check: '[1,...]' } : setting;
  for (const one of [own, ...inheriting]) {
    const result = parseValue(one, text);
    if (!result.ok)
      return { name, value: setting.type === 'PASSWORD' ? '[hidden]' : text, reason: result.reason, allowed: result.allowed, origin: null };
  }
  return null;
}

/**
 * Why a node cannot have these settings after a change; null if it can. Only rules about the `changed` settings count, so that an earlier
 * mistake does not prevent other changes. Values that `dynamicValueProblem` refuses are left out.
 * @param hasFile false if the file of the node is unknown. A rule then counts only if all of its settings are dynamic.
 */
export function dynamicChangeProblem(layers: BrokerLayers, changed: readonly string[], hasFile: boolean): string | null {
  const valid = withValidValues(layers, []);
  const isDynamic = (name: string): boolean => valid.dynamicBroker.has(name) || valid.dynamicDefault.has(name);
  const problem = checkLogsAndBounds(brokerConfig(valid).config).find(({ name }) => {
    const names = checkedWith(name);
    // Overrides that cannot be parsed are wrong with every file.
    const isCertain = hasFile || name === 'max.connections.per.ip.overrides' || names.every(isDynamic);
    return isCertain && names.some((one) => changed.includes(one));
  });
  if (problem !== undefined) return `${problem.name}: ${problem.reason}`;
  return hasFile && changed.some((name) => listenerSettings.includes(name)) ? dynamicListenersProblem(valid) : null;
}

/**
 * The node of `fixed` with the dynamic settings that it can use. The others are returned as problems, and the next layer applies instead.
 * Listeners are not checked here, because a broker keeps the open ones if `dynamicListenersProblem` refuses new ones.
 */
export function withDynamicSettings(
  fixed: BrokerConfig,
  dynamicBroker: ReadonlyMap<string, string>,
  dynamicDefault: ReadonlyMap<string, string>,
): { config: BrokerConfig; problems: ConfigProblem[] } {
  const problems: ConfigProblem[] = [];
  const given = { dynamicBroker: normalized(dynamicBroker), dynamicDefault: normalized(dynamicDefault), static: fixed.layers.static };
  const layers = withValidValues(given, problems);
  // Each round removes a setting.
  for (;;) {
    const { config } = brokerConfig(layers);
    const [broken] = checkLogsAndBounds(config).flatMap((problem) => {
      const layer = [layers.dynamicBroker, layers.dynamicDefault].find((one) => checkedWith(problem.name).some((name) => one.has(name)));
      return layer === undefined ? [] : [{ problem, layer }];
    });
    if (broken === undefined) return { config, problems };
    const { problem, layer } = broken;
    const name = [problem.name, ...checkedWith(problem.name)].find((one) => layer.has(one))!;
    const reason = name === problem.name ? problem.reason : `${problem.name}: ${problem.reason}`;
    problems.push({ name, value: layer.get(name)!, reason, allowed: null, origin: null });
    layer.delete(name);
  }
}

function checkedWith(name: string): readonly string[] {
  return pairs.find((pair) => pair.includes(name)) ?? [name];
}

/** In Apache Kafka every negative retention is unlimited. A node that ignored the value would delete records. */
function normalized(layer: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return Number(layer.get('log.retention.ms')) < -1 ? new Map(layer).set('log.retention.ms', '-1') : layer;
}

function withValidValues(
  layers: BrokerLayers,
  problems: ConfigProblem[],
): BrokerLayers & Record<'dynamicBroker' | 'dynamicDefault', Map<string, string>> {
  const isValid = ([name, text]: [string, string]): boolean => {
    // Without its value of TLS or SASL, a listener could open with less protection. It stays closed instead, or keeps what it has.
    const problem = /^listener\.name\..*\.(ssl|sasl)\./.test(name) ? null : dynamicValueProblem(name, text);
    if (problem !== null) problems.push(problem);
    return problem === null;
  };
  const valid = (layer: ReadonlyMap<string, string>): Map<string, string> => new Map([...layer].filter(isValid));
  return { dynamicBroker: valid(layers.dynamicBroker), dynamicDefault: valid(layers.dynamicDefault), static: layers.static };
}
