/** Rules between the settings of a node, as in Apache Kafka. A violation stops the start. */
import { addressText } from '@millrace/text/address';
import { brokerConfig, endpointNamed, ProblemCollector, type BrokerLayers, type BrokerConfig } from './broker-config.js';
import { type Endpoint, parseConnectionOverrides } from './listeners.js';
import { parseOffsetRange, SKIP_ABORT_SETTING, SKIP_COMMIT_SETTING, SKIP_DAMAGED_SETTING } from './offset-ranges.js';
import { parseValue } from './parse-value.js';
import type { ConfigProblem } from './problem.js';
import { saslProblems } from './sasl-settings.js';
import { brokerTable } from './tables/broker.js';
import { isListenerLimit, withoutListenerPrefix } from './tables/effects.js';

export function checkBrokerConfig(config: BrokerConfig): ConfigProblem[] {
  const collect = new ProblemCollector([], config.layers.static);
  checkNode(config, collect);
  checkQuorum(config, collect);
  checkListeners(config, collect);
  checkLogs(config, collect);
  checkBounds(config, collect);
  checkListenerLimits(config, collect);
  if (!config.list('group.coordinator.rebalance.protocols').some((name) => name.toLowerCase() === 'classic'))
    collect.add('group.coordinator.rebalance.protocols', "Disabling the 'classic' protocol is not supported.");
  return collect.problems;
}

/** The rules that a dynamic setting can violate, except those of listeners. */
export function checkLogsAndBounds(config: BrokerConfig): ConfigProblem[] {
  const collect = new ProblemCollector([], config.layers.static);
  checkLogs(config, collect);
  checkBounds(config, collect);
  return collect.problems;
}

/** Why a running broker cannot have the listeners of these settings; null if it can. It adds and removes listeners, but changes none of its file. */
export function dynamicListenersProblem(layers: BrokerLayers): string | null {
  const fixed = brokerConfig({ ...layers, dynamicBroker: new Map(), dynamicDefault: new Map() }).config;
  const { config, problems } = brokerConfig(layers);
  const collect = new ProblemCollector(
    problems.filter(({ name }) => name.includes('listener')),
    layers.static,
  );
  if (config.listeners.length === 0) collect.add('listeners', 'expected at least one listener');
  checkListeners(config, collect);
  const text = ({ host, port }: Endpoint): string => addressText({ host, port });
  for (const { listenerName } of [...fixed.listeners, ...fixed.advertisedListeners]) {
    if (
      config.listenerProtocols.has(listenerName) &&
      config.listenerProtocols.get(listenerName) !== fixed.listenerProtocols.get(listenerName)
    )
      collect.add('listener.security.protocol.map', `Security protocol cannot be updated for existing listener ${listenerName}`);
    const [before, after] = [endpointNamed(fixed.listeners, listenerName), endpointNamed(config.listeners, listenerName)];
    if (before !== null && after !== null && text(before) !== text(after))
      collect.add(
        'listeners',
        `listener ${listenerName} is on ${text(before)} and cannot move to ${text(after)}: add one with another name`,
      );
  }
  const [problem] = collect.problems.length > 0 ? collect.problems : saslProblems(config);
  return problem === undefined ? null : problem.reason.includes(problem.name) ? problem.reason : `${problem.name}: ${problem.reason}`;
}

function checkNode(config: BrokerConfig, collect: ProblemCollector): void {
  const roles = config.listOrNull('process.roles');
  if (roles !== null && new Set(roles).size < roles.length) collect.add('process.roles', 'expected each role once');
  if (roles?.length === 0) collect.add('process.roles', 'expected broker, controller or both');
  if (config.isGiven('broker.id') && config.nodeId !== config.int('broker.id')) {
    collect.add('node.id', 'You must set `node.id` to the same value as `broker.id`.');
  }
  if (config.isGiven('inter.broker.listener.name') && config.isGiven('security.inter.broker.protocol')) {
    collect.add('inter.broker.listener.name', 'Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.');
  }
}

function checkQuorum(config: BrokerConfig, collect: ProblemCollector): void {
  const ids = config.voters.map((voter) => voter.id);
  if (config.list('controller.quorum.voters').length + config.list('controller.quorum.bootstrap.servers').length === 0) {
    collect.add(
      'controller.quorum.bootstrap.servers',
      'If using process.roles, either controller.quorum.bootstrap.servers must contain the set of bootstrap controllers or controller.quorum.voters must contain a parseable set of controllers.',
    );
  }
  if (new Set(ids).size < ids.length) collect.add('controller.quorum.voters', 'expected each node ID once');
  if (ids.length === 0) return;
  if (config.isController && !ids.includes(config.nodeId)) {
    collect.add(
      'controller.quorum.voters',
      `If process.roles contains the 'controller' role, the node id ${config.nodeId} must be included in the set of voters`,
    );
  }
  if (!config.isController && ids.includes(config.nodeId)) {
    collect.add(
      'controller.quorum.voters',
      `If process.roles contains just the 'broker' role, the node id ${config.nodeId} must not be included in the set of voters`,
    );
  }
}

function checkListeners(config: BrokerConfig, collect: ProblemCollector): void {
  checkControllerListeners(config, collect);
  if (config.isBroker) checkBrokerListeners(config, collect);
  const known = [...config.listeners.map(({ listenerName }) => listenerName), ...config.controllerListenerNames];
  const unknown = config.listOrNull('early.start.listeners')?.find((name) => !known.includes(name.toUpperCase()));
  if (unknown !== undefined) collect.add('early.start.listeners', `${unknown} is not in listeners or controller.listener.names`);
  for (const endpoint of [...config.advertisedListeners, ...config.advertisedControllerListeners]) {
    if (endpoint.host !== '0.0.0.0') continue;
    collect.add('advertised.listeners', 'clients cannot connect to the meta-address 0.0.0.0: use an address that they can reach');
    break;
  }
}

function checkControllerListeners(config: BrokerConfig, collect: ProblemCollector): void {
  const bound = new Set(config.listeners.map((endpoint) => endpoint.listenerName));
  const names = config.controllerListenerNames;
  // Missing settings and listeners that cannot be parsed are reported already.
  if (config.listOrNull('controller.listener.names') === null || bound.size === 0) return;
  if (names.length === 0) return collect.add('controller.listener.names', 'expected at least one name');
  if (config.isController) {
    if (!names.every((name) => bound.has(name))) {
      collect.add(
        'controller.listener.names',
        "controller.listener.names must only contain values appearing in the 'listeners' configuration when running the KRaft controller role",
      );
    }
    if (!config.isBroker && bound.size > config.controllerListeners.length) {
      collect.add(
        'listeners',
        'The listeners config must only contain KRaft controller listeners from controller.listener.names when process.roles=controller',
      );
    }
  } else if (names.some((name) => bound.has(name))) {
    collect.add(
      'controller.listener.names',
      "controller.listener.names must not contain a value appearing in the 'listeners' configuration when running KRaft with just the broker role",
    );
  }
  for (const name of names) {
    if (!config.listenerProtocols.has(name))
      collect.add('listener.security.protocol.map', `expected an entry for the controller listener ${name}`);
  }
}

function checkBrokerListeners(config: BrokerConfig, collect: ProblemCollector): void {
  if (config.listeners.length === 0) return;
  const advertised = config.advertisedListeners.map((endpoint) => endpoint.listenerName);
  const bound = config.listeners.map((endpoint) => endpoint.listenerName);
  if (advertised.length === 0)
    return collect.add(
      'advertised.listeners',
      'There must be at least one broker advertised listener. Perhaps all listeners appear in controller.listener.names?',
    );
  if (config.controllerListenerNames.includes(config.interBrokerListenerName) || !advertised.includes(config.interBrokerListenerName)) {
    collect.add(
      'inter.broker.listener.name',
      `inter.broker.listener.name must be a listener name defined in advertised.listeners. The valid options based on currently configured listeners are ${advertised.join(',')}`,
    );
  }
  const unbound = advertised.filter((name) => !bound.includes(name));
  if (unbound.length > 0) {
    collect.add(
      'advertised.listeners',
      `advertised.listeners listener names must be equal to or a subset of the ones defined in listeners. Found ${unbound.join(',')}. The valid options based on the current configuration are ${bound.join(',')}`,
    );
  }
}

function checkListenerLimits({ layers }: BrokerConfig, collect: ProblemCollector): void {
  for (const [name, { text }] of layers.static) {
    const result = isListenerLimit(name) ? parseValue(brokerTable.get(withoutListenerPrefix(name))!, text) : null;
    if (result?.ok === false) collect.add(name, `expected ${result.allowed}`);
  }
}

function checkLogs(config: BrokerConfig, collect: ProblemCollector): void {
  for (const name of [SKIP_DAMAGED_SETTING, SKIP_COMMIT_SETTING, SKIP_ABORT_SETTING] as const)
    if (config.list(name).some((text) => parseOffsetRange(text) === null))
      collect.add(name, 'expected ranges as topic-partition:first-last, such as orders-0:120-139');
  if (config.logDirs.length === 0) collect.add('log.dirs', 'At least one log directory must be defined via log.dirs or log.dir.');
  const retention = config.longOrNull('log.retention.ms') ?? config.intOrNull('log.retention.minutes') ?? config.int('log.retention.hours');
  const retentionName = ['log.retention.ms', 'log.retention.minutes'].find((name) => config.text(name) !== null) ?? 'log.retention.hours';
  if (retention < 1 && retention !== -1) collect.add(retentionName, 'expected -1 (unlimited) or a whole number ≥ 1');
  const roll = config.longOrNull('log.roll.ms');
  if (roll !== null && roll < 1) collect.add('log.roll.ms', 'expected a whole number ≥ 1');
  const jitter = config.longOrNull('log.roll.jitter.ms');
  if (jitter !== null && jitter < 0) collect.add('log.roll.jitter.ms', 'expected a whole number ≥ 0');
  if (config.long('log.cleaner.dedupe.buffer.size') <= config.int('log.cleaner.threads') * 1_048_576) {
    collect.add('log.cleaner.dedupe.buffer.size', 'expected more than 1 MiB per cleaner thread (log.cleaner.threads)');
  }
}

function checkBounds(config: BrokerConfig, collect: ProblemCollector): void {
  const queuedBytes = config.long('queued.max.request.bytes');
  if (queuedBytes > 0 && queuedBytes < config.int('socket.request.max.bytes')) {
    collect.add('queued.max.request.bytes', 'expected at least socket.request.max.bytes');
  }
  const overrides = collect.attempt(
    'max.connections.per.ip.overrides',
    () => parseConnectionOverrides(config.string('max.connections.per.ip.overrides')),
    new Map<string, number>(),
  );
  if (config.int('max.connections.per.ip') === 0 && overrides.size === 0) {
    collect.add('max.connections.per.ip', 'expected a number ≥ 1, because max.connections.per.ip.overrides is not set');
  }
  const codec = config.int('offsets.topic.compression.codec');
  if (codec < 0 || codec > 4)
    collect.add('offsets.topic.compression.codec', 'expected 0 (none), 1 (gzip), 2 (snappy), 3 (lz4) or 4 (zstd)');
  const wait = config.int('replica.fetch.wait.max.ms');
  if (wait > config.int('replica.socket.timeout.ms'))
    collect.add('replica.socket.timeout.ms', 'expected at least replica.fetch.wait.max.ms, to prevent unnecessary timeouts');
  if (wait > config.long('replica.lag.time.max.ms'))
    collect.add(
      'replica.lag.time.max.ms',
      'expected at least replica.fetch.wait.max.ms, to prevent frequent changes of the in-sync replicas',
    );
  const idle = config.long('connections.max.idle.ms');
  if (idle >= 0 && config.int('connection.failed.authentication.delay.ms') >= idle) {
    collect.add(
      'connections.max.idle.ms',
      'expected more than connection.failed.authentication.delay.ms, so that clients get the response to a failed authentication',
    );
  }
}
