/** The interface of a tool, and the error that ends one. */
import { MILLRACE_VERSION } from '@millrace/config/version';
import type { Command } from 'commander';
import type { ToolIo } from './io.js';

export interface Tool {
  /** The result is the exit code. */
  run(args: readonly string[], io: ToolIo): Promise<number>;
  /** The flags for shell completion: those of the tool under '', those of an action such as `storage format` under its name. */
  commands(io: ToolIo): Readonly<Record<string, Command>>;
}

/** Ends a tool. The message goes to standard error as one line; with exit code 0 nothing is printed. */
export class ToolError extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode: number = 1) {
    super(message);
    this.name = 'ToolError';
    this.exitCode = exitCode;
  }
}

/** What `--version` prints: the Kafka release that the tools follow, and our own. */
export const VERSION_TEXT: string = `4.4.0 (Millrace ${MILLRACE_VERSION})`;

/** Whether a command is a script in bin/. These pass their own name, and behave like Kafka's. */
export function isKafkaScript(command: string): boolean {
  return command.endsWith('.sh');
}
