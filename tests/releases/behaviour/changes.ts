/**
 * The deliberate differences from the last release. Each names its entry in CHANGELOG.md. Empty these lists when a release begins.
 *
 * A program of the last release must give that release's result once the changelog's upgrade steps are applied to it. Use a correction only
 * for a wrong result that no step brings back.
 */
import type { AdminOptions, ConsumerOptions, ProducerOptions } from '@millrace/client';
import type { ClientProgram, ClientResult } from './client-programs.js';
import type { Changes } from './comparison.js';
import type { HandlerProgram, HandlerResult } from './handler-programs.js';
import type { PipelineProgram, PipelineResult } from './pipeline-programs.js';
import type { RunEndProgram, RunEndResult } from './run-end-programs.js';
import type { SerializerProgram, SerializerResult } from './serializer-programs.js';
import type { StreamsProgram, StreamsResult } from './streams-programs.js';
import type { ZodProgram, ZodResult } from './zod-programs.js';

export interface OptionStep {
  readonly entry: string;
  readonly Admin?: Partial<AdminOptions>;
  readonly Consumer?: Partial<ConsumerOptions>;
  readonly Producer?: Partial<ProducerOptions>;
}

/**
 * The upgrade steps for new defaults of the clients. Today's clients get these options in every area, unless the program sets them itself.
 * For example: `{ entry: 'Producers wait longer.', Producer: { lingerMs: 5 } }`.
 */
export const optionSteps: OptionStep[] = [];

const settlePolls = {
  entry: 'A program settles each poll.',
  upgrade: <Program>(program: Program): Program => ({ ...program, settlesPolls: true }),
};

export const clients: Changes<ClientProgram, ClientResult> = { steps: [settlePolls], corrections: [] };

export const handlers: Changes<HandlerProgram, HandlerResult> = { steps: [], corrections: [] };

export const runEnds: Changes<RunEndProgram, RunEndResult> = { steps: [settlePolls], corrections: [] };

export const serializers: Changes<SerializerProgram, SerializerResult> = { steps: [], corrections: [] };

export const zod: Changes<ZodProgram, ZodResult> = { steps: [], corrections: [] };

export const streams: Changes<StreamsProgram, StreamsResult> = { steps: [], corrections: [] };

export const pipelines: Changes<PipelineProgram, PipelineResult> = { steps: [], corrections: [] };
