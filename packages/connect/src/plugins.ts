/** Everything that a setting can name by class: connectors, converters, transformations and predicates. */
import type { Connector } from './connector.js';
import { fileStreamSink } from './connectors/file-stream-sink.js';
import { fileStreamSource } from './connectors/file-stream-source.js';
import { binaryDataConverter } from './converters/binary-data-converter.js';
import type { ConverterPlugin } from './converters/converter.js';
import { jsonConverter } from './converters/json-converter.js';
import { simpleConverters } from './converters/simple-converters.js';
import { simpleHeaderConverter } from './converters/simple-header-converter.js';
import { predicates } from './transforms/predicates.js';
import { transformations } from './transforms/table.js';
import type { PredicatePlugin, TransformationPlugin } from './transforms/transformation.js';
import { ConfigError } from './errors.js';

export interface Plugin {
  readonly name: string;
  readonly version: string;
}

/** Finds plugins by class name, by simple name (`JsonConverter`) or by that without its ending (`Json`), if only one has it. */
class PluginTable<Kind extends Plugin> {
  readonly all: readonly Kind[];
  readonly #byName = new Map<string, Kind | null>();

  constructor(all: readonly Kind[], ending: string) {
    this.all = all;
    for (const plugin of all) {
      const simple = plugin.name.slice(plugin.name.lastIndexOf('.') + 1);
      for (const alias of new Set([simple, simple.endsWith(ending) ? simple.slice(0, -ending.length) : simple]))
        this.#byName.set(alias, this.#byName.has(alias) ? null : plugin);
    }
    for (const plugin of all) this.#byName.set(plugin.name, plugin);
  }

  find(name: string): Kind | null {
    return this.#byName.get(name) ?? null;
  }
}

export class Plugins {
  readonly connectors: PluginTable<Connector>;
  readonly disabled: PluginTable<Connector>;
  readonly converters: PluginTable<ConverterPlugin>;
  readonly transformations: PluginTable<TransformationPlugin> = new PluginTable(transformations, 'Transformation');
  readonly predicates: PluginTable<PredicatePlugin> = new PluginTable(predicates, 'Predicate');

  /** @param own connectors and converters besides those of Kafka @throws ConfigError if a disabled class does not exist */
  constructor(own: readonly Connector[] = [], converters: readonly ConverterPlugin[] = [], disabled: readonly string[] = []) {
    const binary = binaryDataConverter((className) => this.converters.find(className));
    this.converters = new PluginTable([jsonConverter, ...simpleConverters, simpleHeaderConverter, binary, ...converters], 'Converter');
    const installed = new PluginTable([fileStreamSink, fileStreamSource, ...own], 'Connector');
    const off = disabled.map((name) => {
      const found = installed.find(name);
      if (found === null)
        throw new ConfigError(`connectors.disabled=${name}: expected some of ${installed.all.map((one) => one.name).join(', ')}`);
      return found.name;
    });
    this.disabled = new PluginTable(
      installed.all.filter(({ name }) => off.includes(name)),
      'Connector',
    );
    this.connectors = new PluginTable(
      installed.all.filter(({ name }) => !off.includes(name)),
      'Connector',
    );
  }
}

/** The value of `task.class`, which Apache's workers need to run the tasks of Kafka's own connectors. */
export function taskClassOf({ name }: Connector): string {
  return name.replace(/Connector$/, 'Task');
}
