/** The metrics of this process as MBeans. */
import type { Metrics } from '@millrace/platform';
import { doubleText } from '@millrace/text/java-numbers';
import type { MBean, MBeanAttribute } from './mbean.js';

export function registryBeans(metrics: Metrics, onProblem: (problem: string) => void = () => {}): MBean[] {
  const beans: (MBean & { readonly attributes: MBeanAttribute[] })[] = [];
  const samples = metrics.snapshot((name, error) => onProblem(`${name}: ${error instanceof Error ? error.stack : String(error)}`));
  for (const { name, attribute, value } of samples) {
    let bean = beans.at(-1);
    if (bean?.name !== name) beans.push((bean = { name, attributes: [] }));
    // Counts and most gauges are integers in Java, and everything else is a double.
    const isInteger = (attribute === 'Count' || attribute === 'Value') && Number.isInteger(value);
    bean.attributes.push({ name: attribute, value, text: isInteger || typeof value === 'string' ? String(value) : doubleText(value) });
  }
  return beans;
}
