/** How the records of each topic are written, after `topic.override.<topic>.<option>`. */
import { ConfigError, type Config } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { inOption } from '../option-values.js';
import { toleranceOf, type Tolerance } from '../tolerance.js';
import { changeHandlerOf } from './change-handlers.js';
import { idStrategyOf } from './id-strategies.js';
import { namespaceMapperOf, type Namespace } from './namespaces.js';
import type { Operation } from './operations.js';
import { topicOptions, type TopicOptions } from './options.js';
import { isSet, processorsOf, stepOptions } from './post-processors.js';
import type { RecordDocuments } from './record-documents.js';
import { timeSeriesProcessors } from './time-series.js';
import { writeStrategyOf } from './write-strategies.js';

export interface TopicPlan extends Tolerance {
  readonly options: TopicOptions;
  namespaceOf(documents: RecordDocuments): Namespace;
  operationsOf(documents: RecordDocuments, nowMs: number): Operation[];
}

const OVERRIDE = 'topic.override.';
/** Topics have dots too, so the longest name at the end of a setting is the option. */
const overridable = [...Object.keys(topicOptions), 'errors.tolerance', 'errors.log.enable', 'bulk.write.ordered'].toSorted(
  (left, right) => right.length - left.length,
);

/** @throws ConfigError */
export function topicPlans(config: Config): (topic: string) => TopicPlan {
  const configs = new Map<string, Config>();
  for (const [setting, value] of Object.entries(config)) {
    if (!setting.startsWith(OVERRIDE)) continue;
    const rest = setting.slice(OVERRIDE.length);
    const name = overridable.find((option) => rest.endsWith(`.${option}`));
    if (name === undefined)
      throw new ConfigError(`${setting}: expected ${OVERRIDE}<topic>.<option>, with an option that can differ by topic`);
    const topic = rest.slice(0, -name.length - 1);
    configs.set(topic, { ...(configs.get(topic) ?? config), [name]: value });
  }
  const common = planOf(config);
  const plans = new Map(Array.from(configs, ([topic, own]) => [topic, inOption(OVERRIDE + topic, () => planOf(own))]));
  return (topic) => plans.get(topic) ?? common;
}

function planOf(config: Config): TopicPlan {
  const options = readOptions(topicOptions, config);
  const operationsOf = options['change.data.capture.handler'] === '' ? documentWriter(options) : changeWriter(options);
  return { ...toleranceOf(config), options, namespaceOf: namespaceMapperOf(options), operationsOf };
}

function documentWriter(options: TopicOptions): TopicPlan['operationsOf'] {
  const ids = idStrategyOf(options);
  const processors = [...processorsOf(options, ids), ...timeSeriesProcessors(options)];
  const strategy = writeStrategyOf(options, ids);
  return (documents, nowMs) => {
    for (const process of processors) process(documents);
    return [strategy(documents, nowMs)];
  };
}

function changeWriter(options: TopicOptions): TopicPlan['operationsOf'] {
  const isChanged = (name: 'post.processor.chain' | 'document.id.strategy' | 'writemodel.strategy'): boolean =>
    [options[name]].flat().some((given) => !given.endsWith(topicOptions[name].default));
  const ignored =
    ([...stepOptions, 'timeseries.timefield'] as const).find((name) => isSet(options[name])) ??
    (['post.processor.chain', 'document.id.strategy', 'writemodel.strategy'] as const).find(isChanged);
  if (ignored !== undefined)
    throw new ConfigError(`${ignored} has no effect with change.data.capture.handler. Remove it, and change the events in their source`);
  return changeHandlerOf(options);
}
