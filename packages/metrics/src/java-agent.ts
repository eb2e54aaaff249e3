/**
 * The command that people know from the Java agent, unchanged:
 * `KAFKA_OPTS="-javaagent:/path/to/jmx_exporter.jar=8080:/path/to/config.yaml"`. The jar is not read.
 */
import type { Platform } from '@millrace/platform';
import { decodeText } from '@millrace/text/decode-text';
import { addressText, withoutBrackets } from '@millrace/text/address';
import { ExporterConfigError, readExporterConfig } from './jmx-exporter/exporter-config.js';
import { JmxExporter } from './jmx-exporter/jmx-exporter.js';
import { defaultRules } from './default-rules.js';
import { metricsText, type ScrapeStatus } from './metrics-text.js';
import { type MetricsServer, type MetricsServerOptions, startMetricsServer } from './metrics-server.js';

export interface AgentArgument {
  readonly host: string;
  readonly port: number;
  readonly file: string;
}

/** The reason why the exporter cannot start, in one line. */
export class MetricsStartError extends Error {
  override readonly name = 'MetricsStartError';
}

const EVERYWHERE = '0.0.0.0';

/** Returns null without an exporter. Other Java agents are ignored. @throws MetricsStartError */
export function parseJavaAgent(javaOptions: string): AgentArgument | null {
  for (const option of javaOptions.split(/\s+/)) {
    const [, jar = '', text = ''] = /^-javaagent:([^=]+)(?:=(.*))?$/.exec(option) ?? [];
    const found = /^(?:([\w.-]+|\[.+\]):)?(\d{1,5}):(.+)$/.exec(text);
    if (found !== null) return { host: withoutBrackets(found[1] ?? EVERYWHERE), port: Number(found[2]), file: found[3]! };
    if (/jmx[^/]*(exporter|prometheus|agent)[^/]*$/i.test(jar))
      throw new MetricsStartError(`${option}: expected -javaagent:${jar}=[host:]port:config.yaml`);
  }
  return null;
}

/**
 * Serves the metrics of this process if `KAFKA_OPTS` asks for it.
 * @throws MetricsStartError for a wrong file and for a port in use
 */
export async function startJavaAgent(
  environment: Readonly<Record<string, string | undefined>>,
  platform: Platform,
): Promise<MetricsServer | null> {
  const agent = parseJavaAgent(environment['KAFKA_OPTS'] ?? '');
  if (agent === null) return null;
  return listen('KAFKA_OPTS', { ...agent, metrics: metricsReader(platform, agent.file) });
}

export interface MetricsOptions extends Pick<MetricsServerOptions, 'host' | 'port' | 'isReady' | 'checks'> {
  /** The setting with the port, for error messages. */
  readonly setting: string;
}

/** Serves the metrics of this process under the names of docs/monitoring. @throws MetricsStartError for a port in use */
export function serveMetrics(platform: Platform, { setting, ...options }: MetricsOptions): Promise<MetricsServer> {
  return listen(setting, { ...options, metrics: metricsReader(platform, null) });
}

/** Returns the source of /metrics, by the rules in a file or by the default ones. @throws MetricsStartError for a wrong file */
export function metricsReader(platform: Platform, rulesFile: string | null): () => Promise<string> {
  if (rulesFile === null) {
    const exporter = new JmxExporter(readExporterConfig(defaultRules));
    return () => metricsText(exporter, platform);
  }
  const source = new ConfigFile(rulesFile, platform);
  return () => metricsText(source.latest(), platform, source);
}

/** @throws MetricsStartError that names the setting */
export async function listen(setting: string, options: MetricsServerOptions): Promise<MetricsServer> {
  try {
    return await startMetricsServer(options);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === 'EADDRINUSE' ? 'address already in use' : code === 'EACCES' ? 'permission denied' : message;
    const advice = code === 'EADDRINUSE' ? `. Stop the program that has this port, or choose another port in ${setting}` : '';
    throw new MetricsStartError(`${setting}: cannot serve metrics on ${addressText(options)}: ${reason}${advice}`, { cause: error });
  }
}

/** A configuration file that is read again when it has changed. */
class ConfigFile implements ScrapeStatus {
  reloads = 0;
  failedReloads = 0;
  readonly #path: string;
  readonly #platform: Platform;
  #modifiedMs: number;
  #exporter: JmxExporter;

  constructor(path: string, platform: Platform) {
    this.#path = path;
    this.#platform = platform;
    this.#modifiedMs = this.#modified();
    this.#exporter = this.#read();
  }

  /** A file that cannot be read any more leaves the previous configuration. */
  latest(): JmxExporter {
    const modifiedMs = this.#modified();
    if (modifiedMs <= this.#modifiedMs) return this.#exporter;
    this.#modifiedMs = modifiedMs;
    try {
      this.#exporter = this.#read();
      this.reloads++;
    } catch (error) {
      this.failedReloads++;
      this.#platform.logger.warn('the metrics keep their previous configuration', { error: (error as Error).message });
    }
    return this.#exporter;
  }

  #modified(): number {
    return this.#platform.files.stat(this.#path)?.modifiedMs ?? 0;
  }

  #read(): JmxExporter {
    try {
      return new JmxExporter(readExporterConfig(decodeText(this.#platform.files.readAll(this.#path), this.#path, 'properties')));
    } catch (error) {
      const text = (error as Error).message;
      throw new MetricsStartError(error instanceof ExporterConfigError ? `${this.#path}: ${text}` : `KAFKA_OPTS: ${text}`, {
        cause: error,
      });
    }
  }
}
