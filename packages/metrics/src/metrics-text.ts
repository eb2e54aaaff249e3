/** The text of /metrics: the metrics of this process by the rules of a configuration, and those of Node.js. */
import type { Platform } from '@millrace/platform';
import { collectDefaultMetrics, Registry } from 'prom-client';
import type { JmxExporter } from './jmx-exporter/jmx-exporter.js';
import { familyText, type MetricFamily } from './prometheus-text.js';
import { registryBeans } from './registry-beans.js';

/** What the exporter says about itself. */
export interface ScrapeStatus {
  readonly reloads: number;
  readonly failedReloads: number;
}

/** The first problem of the last scrape, which the next one does not log again. */
const reported = new WeakMap<JmxExporter, string | undefined>();

export async function metricsText(exporter: JmxExporter, platform: Platform, status?: ScrapeStatus): Promise<string> {
  const startMs = platform.clock.monotonic();
  const problems: string[] = [];
  const note = (problem: string): void => void problems.push(problem);
  const families = await platform.timers.runStepped(exporter.export(registryBeans(platform.metrics, note), note));
  if (problems.length > 0 && reported.get(exporter) !== problems[0])
    platform.logger.warn('samples are left out of the metrics', { count: problems.length, first: problems[0] });
  reported.set(exporter, problems[0]);
  const seconds = (platform.clock.monotonic() - startMs) / 1000;
  if (status !== undefined) {
    families.push(
      family('jmx_config_reload_failure', 'counter', 'Changes of the configuration file that could not be read', status.failedReloads),
      family('jmx_config_reload_success', 'counter', 'Changes of the configuration file that were read', status.reloads),
      family('jmx_scrape_duration_seconds', 'gauge', 'Time that it took to collect these metrics', seconds),
      family('jmx_scrape_error', 'gauge', '1 if these metrics are incomplete', Number(problems.length > 0)),
    );
  }
  return `${families.map(familyText).join('')}${await nodeMetrics().metrics()}`;
}

function family(name: string, type: MetricFamily['type'], help: string, value: number): MetricFamily {
  return { name, type, help, samples: [{ labels: [], value }] };
}

let registry: Registry | null = null;

/** Processor time, memory, open files, and the delay of the event loop. */
function nodeMetrics(): Registry {
  if (registry === null) {
    registry = new Registry();
    collectDefaultMetrics({ register: registry });
  }
  return registry;
}
