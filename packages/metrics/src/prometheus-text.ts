/** Prometheus' text format, in the same order and notation as the Java client library writes it. */
import { doubleText } from '@millrace/text/java-numbers';

export interface MetricFamily {
  /** Without the suffix `_total` of counters. */
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'untyped';
  readonly help: string;
  readonly samples: readonly Sample[];
}

export interface Sample {
  /** Sorted by name. */
  readonly labels: readonly Label[];
  readonly value: number;
}

export type Label = readonly [name: string, value: string];

export const PROMETHEUS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** The lines of one family. */
export function familyText({ name, type, help, samples }: MetricFamily): string {
  const fullName = type === 'counter' ? `${name}_total` : name;
  let text = help === '' ? '' : `# HELP ${fullName} ${escapeLine(help)}\n`;
  text += `# TYPE ${fullName} ${type}\n`;
  for (const { labels, value } of [...samples].sort((a, b) => compareLabels(a.labels, b.labels)))
    text += `${fullName}${labelText(labels)} ${numberText(value)}\n`;
  return text;
}

/** Orders by all names first, then by values. */
export function compareLabels(a: readonly Label[], b: readonly Label[]): number {
  for (const part of [0, 1]) {
    for (let at = 0; at < Math.min(a.length, b.length); at++) {
      const order = compareText(a[at]![part]!, b[at]![part]!);
      if (order !== 0) return order;
    }
    if (a.length !== b.length) return a.length - b.length;
  }
  return 0;
}

export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function labelText(labels: readonly Label[]): string {
  if (labels.length === 0) return '';
  return `{${labels.map(([name, value]) => `${name}="${escapeLine(value).replaceAll('"', '\\"')}"`).join(',')}}`;
}

function escapeLine(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

function numberText(value: number): string {
  if (value === Infinity) return '+Inf';
  return value === -Infinity ? '-Inf' : doubleText(value);
}
