/** The settings of a node, including values that are derived from several settings. */
import { parseAddress, parseVoter, type Address, type Endpoint, type Voter } from './listeners.js';
import type { ConfigProblem } from './problem.js';
import { readSettings, type Given, type Settings } from './settings.js';
import type { BrokerSettingName, BrokerSettings } from './typed-settings.js';
import { brokerTable } from './tables/broker.js';
import { listenersOf, type NodeListeners } from './node-listeners.js';

/** The sources of broker settings. Earlier ones win. */
export interface BrokerLayers {
  /** Dynamic settings of this broker, from the metadata log. */
  dynamicBroker: ReadonlyMap<string, string>;
  /** Dynamic settings of all brokers, from the metadata log. */
  dynamicDefault: ReadonlyMap<string, string>;
  /** From the file, the environment and the command line. */
  static: ReadonlyMap<string, Given>;
}

export interface BrokerConfig extends BrokerSettings, NodeListeners {
  readonly layers: BrokerLayers;
  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly voters: readonly Voter[];
  readonly bootstrapServers: readonly Address[];
  /** In the given order, without duplicates. */
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  /** All settings from the file, the environment and the command line, including unknown ones. */
  readonly originals: ReadonlyMap<string, string>;
}

export interface ReadBrokerConfig {
  config: BrokerConfig;
  problems: ConfigProblem[];
  unknown: string[];
}

export function brokerConfig(layers: BrokerLayers): ReadBrokerConfig {
  const { problems, unknown, ...read } = readSettings(brokerTable, merged(layers));
  const settings: BrokerSettings = read.settings;
  const collect = new ProblemCollector(problems, layers.static);
  const roles = settings.listOrNull('process.roles') ?? [];
  const logDirs = [...new Set((settings.listOrNull('log.dirs') ?? settings.list('log.dir')).map(plainPath))];
  const config: BrokerConfig = {
    ...settings,
    ...listenersOf(settings, roles.includes('controller'), collect),
    layers,
    nodeId: settings.intOrNull('node.id') ?? -1,
    isBroker: roles.includes('broker'),
    isController: roles.includes('controller'),
    voters: collect.each(settings, 'controller.quorum.voters', parseVoter),
    bootstrapServers: collect.each(settings, 'controller.quorum.bootstrap.servers', parseAddress),
    logDirs,
    metadataLogDir: plainPath(settings.stringOrNull('metadata.log.dir') ?? logDirs[0] ?? ''),
    originals: new Map([...layers.static].map(([name, { text }]) => [name, text])),
  };
  return { config, problems, unknown };
}

/** Removes repeated and trailing slashes and `/.`. It keeps `..`, whose meaning depends on links. */
function plainPath(path: string): string {
  return path.replaceAll(/(?<=.)\/\.?(?=\/|$)/g, '');
}

/** The endpoint of a listener, or null. */
export function endpointNamed(endpoints: readonly Endpoint[], listenerName: string): Endpoint | null {
  return endpoints.find((endpoint) => endpoint.listenerName === listenerName) ?? null;
}

/** Collects problems, including errors that the parsers of composite values throw. */
export class ProblemCollector {
  readonly problems: ConfigProblem[];
  readonly #given: ReadonlyMap<string, Given>;

  constructor(problems: ConfigProblem[], given: ReadonlyMap<string, Given>) {
    this.problems = problems;
    this.#given = given;
  }

  add(name: string, reason: string): void {
    const given = this.#given.get(name);
    this.problems.push({ name, value: given?.text ?? null, reason, allowed: null, origin: given?.origin ?? null });
  }

  each<T>(settings: Settings, name: BrokerSettingName, parse: (entry: string) => T): T[] {
    return this.attempt(name, () => settings.list(name).map(parse), []);
  }

  attempt<T>(name: BrokerSettingName, parse: () => T, otherwise: T): T {
    try {
      return parse();
    } catch (error) {
      this.add(name, (error as Error).message);
      return otherwise;
    }
  }
}

/** A dynamic value also replaces its synonyms in lower layers: `log.retention.ms` replaces `log.retention.hours`. */
function merged({ dynamicBroker, dynamicDefault, static: fixed }: BrokerLayers): Map<string, Given> {
  const given = new Map(fixed);
  const nodeId = given.get('broker.id');
  if (nodeId !== undefined && !given.has('node.id')) given.set('node.id', nodeId);
  for (const [layer, origin] of [
    [dynamicDefault, 'dynamic setting of all brokers'],
    [dynamicBroker, 'dynamic setting of this broker'],
  ] as const) {
    for (const [name, text] of layer) {
      for (const synonym of brokerTable.get(name)?.synonyms ?? []) given.delete(synonym);
      given.set(name, { text, origin });
    }
  }
  return given;
}
