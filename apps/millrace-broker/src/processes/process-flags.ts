/** Takes the flags for several processes out of the arguments. A flag wins over its variable. */
import type { Machine } from '../machine.js';

export const MAX_PROCESSES = 64;

export interface ProcessFlags {
  readonly count: number | 'auto';
  /** Null keeps that of the last start. */
  readonly idStep: number | null;
  readonly portStep: number | null;
  /** The arguments that a single node has too. */
  readonly others: readonly string[];
}

/** A value, and how to name it in an error. */
interface Value {
  readonly text: string;
  readonly source: string;
}

/** @throws Error that names the flag or variable */
export function parseProcessFlags(args: readonly string[], environment: Machine['environment']): ProcessFlags {
  const ofVariable = (name: string): Value | null => (environment[name] ? { text: environment[name], source: `${name}=` } : null);
  let count = ofVariable('MILLRACE_PROCESSES');
  let idStep = ofVariable('MILLRACE_PROCESS_ID_STEP');
  let portStep = ofVariable('MILLRACE_PROCESS_PORT_STEP');
  const others: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const [flag = '', inline] = args[at]!.split(/=(.*)/s);
    const value = (): Value => ({ text: inline ?? args[++at] ?? '', source: `${flag} ` });
    if (flag === '--processes') count = value();
    else if (flag === '--process-id-step') idStep = value();
    else if (flag === '--process-port-step') portStep = value();
    else if (flag.startsWith('--process')) throw new Error(`Unknown option ${flag}. Run \`millrace-broker --help\` for its usage.`);
    else others.push(args[at]!);
  }
  if (count === null) throw new Error('--process-id-step and --process-port-step need --processes');
  return {
    count: count.text === 'auto' ? 'auto' : wholeNumber(count, MAX_PROCESSES, 'auto or '),
    idStep: idStep && wholeNumber(idStep, 2 ** 31 - 1),
    portStep: portStep && wholeNumber(portStep, 65_535),
    others,
  };
}

function wholeNumber({ text, source }: Value, max: number, alternative: string = ''): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`${source}${text}: expected ${alternative}a whole number from 1 to ${max}`);
}
