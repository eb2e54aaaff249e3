/** The loggers of a node, whose levels IncrementalAlterConfigs changes until the node stops (KIP-412). */
import type { LogFields, Logger, LogLevel } from '@millrace/platform';

export const ROOT_LOGGER = 'root';
/** Kafka's audit log. */
export const AUTHORIZER_LOGGER = 'kafka.authorizer.logger';
export const loggerNames: readonly string[] = [AUTHORIZER_LOGGER, ROOT_LOGGER];

/** The levels that Kafka accepts. Nothing is logged as TRACE or FATAL here. */
export const kafkaLogLevels: ReadonlyMap<string, LogLevel> = new Map([
  ['DEBUG', 'debug'],
  ['ERROR', 'error'],
  ['FATAL', 'silent'],
  ['INFO', 'info'],
  ['TRACE', 'debug'],
  ['WARN', 'warn'],
]);

interface LeveledOutput {
  /** In Kafka's spelling. */
  readonly level: string;
  readonly output: Logger;
}

export class LogLevels {
  readonly #atStart: LeveledOutput;
  readonly #changed = new Map<string, LeveledOutput>();

  constructor(output: Logger) {
    this.#atStart = { level: output.level === 'silent' ? 'OFF' : output.level.toUpperCase(), output };
  }

  /** A logger without a level of its own has that of the root logger. */
  levelOf(name: string): string {
    return this.#current(name).level;
  }

  /** @param level a key of `kafkaLogLevels`, or null for the level of the root logger */
  set(name: string, level: string | null): void {
    const { output } = this.#atStart;
    if (level === null) this.#changed.delete(name);
    else this.#changed.set(name, { level, output: output.withLevel?.(kafkaLogLevels.get(level)!) ?? output });
  }

  /** The logger follows later changes of its level. */
  logger(name: string): Logger {
    return following(() => this.#current(name).output);
  }

  #current(name: string): LeveledOutput {
    return this.#changed.get(name) ?? this.#changed.get(ROOT_LOGGER) ?? this.#atStart;
  }
}

function following(output: () => Logger): Logger {
  return {
    get level() {
      return output().level;
    },
    debug: (...line) => output().debug(...line),
    info: (...line) => output().info(...line),
    warn: (...line) => output().warn(...line),
    error: (...line) => output().error(...line),
    child: (fields: LogFields) => following(() => output().child(fields)),
  };
}
