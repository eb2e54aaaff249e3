/** Lists of MBeans, with `*` for what differs between clusters: topics, brokers, clients and so on. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { MetricSample } from '@millrace/platform';

/** The highest value of each attribute among the MBeans with the same pattern, or a text. NaN counts as 0. */
export type Attributes = Map<string, number | string>;
export type MBeanList = ReadonlyMap<string, Attributes>;

/** The properties whose values are part of Kafka's own names. */
const fixed: ReadonlySet<string> = new Set([
  ...['type', 'name', 'ackType', 'delayedOperation', 'fetcherType', 'feature-name', 'featureName', 'protocol', 'state'],
]);

/** What `ApacheMetrics.java` wrote: a line for each MBean, followed by one for each attribute. */
export function recordedList(text: string): MBeanList {
  const samples: MetricSample[] = [];
  let name = '';
  for (const line of text.trimEnd().split('\n')) {
    const [start = '', attribute = '', kind = '', value = ''] = line.split('\t');
    if (start === '') samples.push({ name, attribute, value: kind === 'text' ? value : Number(value) });
    else name = start;
  }
  return listOf(samples);
}

/**
 * The MBeans of Apache Kafka 4.4.0: with values, those of a broker and its clients after some work, and names alone from a broker with more
 * features in use.
 */
export function apacheList(): MBeanList {
  const read = (path: string): string => gunzipSync(readFileSync(new URL(path, import.meta.url))).toString();
  const list = new Map(recordedList(read('../../packages/metrics/test/data/mbeans.txt.gz')));
  for (const line of read('apache-mbeans.txt.gz').trimEnd().split('\n')) {
    const [name = '', ...attributes] = line.split(' ');
    if (!list.has(name)) list.set(name, new Map(attributes.map((attribute) => [attribute, 0])));
  }
  return list;
}

export function listOf(samples: readonly MetricSample[]): MBeanList {
  const list = new Map<string, Attributes>();
  for (const { name, attribute, value } of samples) {
    const pattern = patternOf(name);
    const attributes = list.get(pattern) ?? new Map<string, number | string>();
    list.set(pattern, attributes);
    const before = attributes.get(attribute);
    if (typeof value === 'string') attributes.set(attribute, value);
    else attributes.set(attribute, Math.max(typeof before === 'number' ? before : 0, Number.isNaN(value) ? 0 : value));
  }
  return list;
}

function patternOf(name: string): string {
  const properties = name.slice(name.indexOf(':') + 1).match(/[^=,]+=(?:"(?:\\.|[^"\\])*"|[^,]*)|[^,]+/g) ?? [];
  const parts = properties.map((property) => {
    const [key = '', ...value] = property.split('=');
    return value.length === 0 || fixed.has(key) ? property : `${key}=*`;
  });
  return `${name.slice(0, name.indexOf(':'))}:${parts.join(',')}`;
}

export interface Absence {
  /** Where every `*` stands for any text. */
  readonly mbean: string;
  /** Empty for all. */
  readonly attributes: readonly string[];
}

/** A list in `docs/reference/cluster.md`, which says what Millrace leaves out and why. An item is: MBeans (attributes): reason. */
export function documentedAbsences(heading = 'Metrics of Kafka that are missing'): Absence[] {
  const page = readFileSync(new URL('../../docs/reference/cluster.md', import.meta.url), 'utf8');
  const [, rest = ''] = page.split(`## ${heading}`);
  const items = rest.split('\n## ')[0]!.matchAll(/^- ((?:`[^`]*[:*][^`]*`\s*)+)(?:\(([^)]*)\))?:/gm);
  const codes = (text: string): string[] => Array.from(text.matchAll(/`([^`]+)`/g), ([, code]) => code!);
  return [...items].flatMap(([, mbeans = '', attributes = '']) => codes(mbeans).map((mbean) => ({ mbean, attributes: codes(attributes) })));
}

export function isAbsent({ mbean, attributes }: Absence, name: string, attribute: string): boolean {
  return matches(mbean, name) && (attributes.length === 0 || attributes.some((one) => matches(one, attribute)));
}

function matches(pattern: string, text: string): boolean {
  const parts = pattern.split('*').map((part) => part.replaceAll(/[.+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(text);
}
