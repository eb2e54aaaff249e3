/**
 * Turns MBeans into metrics, as the Java agent of the Prometheus JMX exporter does: the first rule whose pattern matches an
 * attribute decides.
 */
import type { Groups } from '@millrace/config/patterns';
import type { MBean, MBeanAttribute } from '../mbean.js';
import { compareText, type Label, type MetricFamily, type Sample } from '../prometheus-text.js';
import { canonicalName, type ExporterConfig, type Rule } from './exporter-config.js';
import { safeName, snakeCase, withoutReservedSuffix } from './names.js';
import { type ObjectName, parseObjectName } from './object-name.js';

/** What the rules make of an attribute. */
interface Metric {
  readonly name: string;
  readonly type: Rule['type'];
  readonly help: string;
  readonly labels: readonly Label[];
  /** Null takes the value of the attribute. */
  readonly value: number | null;
  readonly valueFactor: number;
  /** The MBean and its attribute as patterns see them. */
  readonly origin: string;
  /** Why Prometheus does not accept it. */
  readonly problem: string | null;
}

interface KnownBean {
  readonly name: ObjectName;
  /** As patterns see it: `kafka.server<type=KafkaServer, name=BrokerState><>` */
  readonly text: string;
  readonly excludedAttributes: ReadonlySet<string>;
  /** By attribute, where the rules do not look at the number. Null: no metric. */
  readonly metrics: Map<string, Metric | null>;
}

interface Found {
  readonly metric: Metric;
  readonly value: number;
}

const SPARE_ATTRIBUTES = 32;
const none: ReadonlySet<string> = new Set();

export class JmxExporter {
  readonly #config: ExporterConfig;
  /** The MBeans of the last scrape; null if they are not included. Matching them again would take seconds for thousands of partitions. */
  #known = new Map<string, KnownBean | null>();

  constructor(config: ExporterConfig) {
    this.#config = config;
  }

  /**
   * Returns the metrics sorted by name. Yields after each MBean, because thousands of new ones take longer than other work may wait.
   * @param onProblem gets the reason for each sample that is left out because Prometheus would refuse the whole page for it
   */
  *export(beans: Iterable<MBean>, onProblem: (problem: string) => void = () => {}): Generator<void, MetricFamily[], void> {
    const byName = new Map<string, Found[]>();
    const current = new Map<string, KnownBean | null>();
    for (const { name, attributes } of beans) {
      let known = this.#known.get(name);
      if (known === undefined) known = know(this.#config, name);
      current.set(name, known);
      if (known === null) continue;
      // A client can replace the attributes of its MBean all the time.
      if (known.metrics.size > 2 * attributes.length + SPARE_ATTRIBUTES) known.metrics.clear();
      for (const attribute of attributes) {
        const metric = this.#metricOf(known, attribute);
        const value = metric === null ? null : valueOf(metric, attribute);
        if (value === null) continue;
        const problem = metric!.problem ?? (metric!.type === 'counter' && value < 0 ? 'a counter cannot be negative' : null);
        if (problem !== null) {
          onProblem(`${metric!.name}: ${problem}`);
          continue;
        }
        const others = byName.get(metric!.name);
        if (others === undefined) byName.set(metric!.name, [{ metric: metric!, value }]);
        else others.push({ metric: metric!, value });
      }
      yield;
    }
    this.#known = current;
    return [...byName.values()].map(familyOf).toSorted((a, b) => compareText(a.name, b.name));
  }

  #metricOf(bean: KnownBean, attribute: MBeanAttribute): Metric | null {
    if (bean.excludedAttributes.has(attribute.name)) return null;
    const known = Number.isFinite(attribute.value) ? bean.metrics.get(attribute.name) : undefined;
    if (known !== undefined) return known;
    const { metric, dependsOnNumber } = applyRules(this.#config, bean, attribute);
    if (Number.isFinite(attribute.value) && !dependsOnNumber) bean.metrics.set(attribute.name, metric);
    return metric;
  }
}

function know({ include, exclude, excludedAttributes }: ExporterConfig, beanName: string): KnownBean | null {
  const name = parseObjectName(beanName);
  if (include !== null && !include.some((pattern) => pattern.matches(name))) return null;
  if (exclude.some((pattern) => pattern.matches(name))) return null;
  return {
    name,
    text: `${name.domain}<${[...name.properties].map(([key, value]) => `${key}=${value}`).join(', ')}><>`,
    excludedAttributes: excludedAttributes.size === 0 ? none : (excludedAttributes.get(canonicalName(beanName)) ?? none),
    metrics: new Map(),
  };
}

function applyRules(
  config: ExporterConfig,
  bean: KnownBean,
  attribute: MBeanAttribute,
): { metric: Metric | null; dependsOnNumber: boolean } {
  const valueText = attribute.text ?? String(attribute.value);
  // Patterns tell the name of the attribute by the first `><>`.
  let dependsOnNumber = bean.text.indexOf('><>') < bean.text.length - 3;
  for (const rule of config.rules) {
    const name = rule.attrNameSnakeCase ? snakeCase(attribute.name) : attribute.name;
    const text = `${bean.text}${name}: ${rule.hidesValue ? '<cache>' : valueText}`;
    if (!rule.hidesValue && rule.pattern?.dependsOnNumber(name) === true) dependsOnNumber = true;
    const groups = rule.pattern === null ? [] : rule.pattern.match(text);
    if (groups !== null) return { metric: metricOf(config, rule, bean.name, attribute, groups, { name, text }), dependsOnNumber };
  }
  return { metric: null, dependsOnNumber };
}

function metricOf(
  config: ExporterConfig,
  rule: Rule,
  bean: ObjectName,
  attribute: MBeanAttribute,
  groups: Groups,
  seen: { readonly name: string; readonly text: string },
): Metric | null {
  const value = rule.value === null ? null : numberOf(rule.value.expand(groups));
  const { name, labels } = rule.name === null ? defaultName(config, bean, seen.name) : ownName(config, rule, groups);
  if (value === undefined || name === '') return null;
  const sorted = sortedLabels(labels);
  return {
    name: withoutReservedSuffix(name),
    type: rule.type,
    help: rule.help === null ? defaultHelp(bean, attribute) : rule.help.expand(groups),
    labels: sorted,
    problem: labelProblem(sorted),
    value,
    valueFactor: rule.valueFactor,
    origin: seen.text.slice(0, seen.text.lastIndexOf(':')),
  };
}

function numberOf(text: string): number | undefined {
  const number = text.trim() === '' ? Number.NaN : Number(text);
  return Number.isNaN(number) && text !== 'NaN' ? undefined : number;
}

/** Null if there is no number, for example because the value is a text. */
function valueOf(metric: Metric, { value }: MBeanAttribute): number | null {
  if (metric.value !== null) return metric.value * metric.valueFactor;
  if (typeof value === 'boolean') return value ? 1 : 0;
  return typeof value === 'number' ? value * metric.valueFactor : null;
}

interface Named {
  readonly name: string;
  readonly labels: readonly Label[];
}

function ownName(config: ExporterConfig, rule: Rule, groups: Groups): Named {
  const labels: Label[] = [];
  for (const label of rule.labels) {
    const name = safeName(label.name.expand(groups));
    const value = label.value.expand(groups);
    if (name !== '' && value !== '') labels.push([config.lowercaseOutputLabelNames ? name.toLowerCase() : name, value]);
  }
  const name = safeName(rule.name!.expand(groups));
  return { name: config.lowercaseOutputName ? name.toLowerCase() : name, labels };
}

/** The domain, the first property and the attribute form the name. The other properties become labels. */
function defaultName(config: ExporterConfig, { domain, properties }: ObjectName, attribute: string): Named {
  const [first, ...others] = properties;
  const name = safeName([domain, ...(first === undefined ? [] : [first[1]]), attribute].join('_'));
  return {
    name: config.lowercaseOutputName ? name.toLowerCase() : name,
    labels: others.map(([key, value]) => [config.lowercaseOutputLabelNames ? safeName(key).toLowerCase() : safeName(key), value]),
  };
}

function defaultHelp({ domain, properties }: ObjectName, { name, description }: MBeanAttribute): string {
  const place = `${domain}:name=${properties.get('name') ?? null},type=${properties.get('type') ?? null},attribute=${name}`;
  return description === undefined || description === name ? place : `${description} ${place}`;
}

function familyOf(found: readonly Found[]): MetricFamily {
  const [{ metric }] = found as readonly [Found];
  const type = found.every((one) => one.metric.type === metric.type) ? metric.type : 'untyped';
  return { name: metric.name, type, help: metric.help, samples: distinct(found) };
}

function sortedLabels(labels: readonly Label[]): Label[] {
  return labels.toSorted(([a], [b]) => compareText(a, b));
}

function labelProblem(sorted: readonly Label[]): string | null {
  for (const [at, [label]] of sorted.entries()) {
    if (label === sorted[at + 1]?.[0]) return `the label ${label} occurs twice`;
    if (!/^(?!__|_objectname$)[a-zA-Z_][a-zA-Z0-9_]*$/.test(label)) return `${label} is not a valid name for a label`;
  }
  return null;
}

/** If samples have the same labels, all samples of the metric get their origin as another label. */
function distinct(found: readonly Found[]): readonly Sample[] {
  const known = new Set(found.map(({ metric }) => JSON.stringify(metric.labels)));
  const isUnique = known.size === found.length;
  return found.map(({ metric: { labels, origin }, value }) => ({
    labels: isUnique ? labels : sortedLabels([...labels, ['_objectname', origin]]),
    value,
  }));
}
