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
export const optionSteps: OptionStep[] = [
  { entry: 'A new group starts at the beginning.', Consumer: { autoOffsetReset: 'latest' } },
  { entry: 'Consumers read only committed records.', Consumer: { isolationLevel: 'read_uncommitted' } },
  { entry: 'Consumers create no topics.', Consumer: { allowAutoCreateTopics: true } },
];

export const clients: Changes<ClientProgram, ClientResult> = {
  steps: [{ entry: 'Loops commit only what they have processed.', upgrade: (program) => ({ ...program, commitsAtEnd: true }) }],
  corrections: [],
};

export const handlers: Changes<HandlerProgram, HandlerResult> = { steps: [], corrections: [] };

export const runEnds: Changes<RunEndProgram, RunEndResult> = { steps: [], corrections: [] };

export const serializers: Changes<SerializerProgram, SerializerResult> = { steps: [], corrections: [] };

export const zod: Changes<ZodProgram, ZodResult> = {
  steps: [],
  corrections: [
    {
      entry: 'Values hold the output of their schema.',
      covers: ({ side, writes }) => side === 'value' && writes === null,
      expected: (program, _earlier, runEarlier) => runEarlier({ ...program, writes: 'output' }),
    },
    {
      // The step depends on the keys that a topic has. `packages/serde/test/released-keys.test.ts` follows it.
      entry: 'Keys of a Standard Schema need a choice.',
      covers: ({ side, writes }) => side === 'key' && writes === null,
      expected: () => 'rejected',
    },
  ],
};

export const streams: Changes<StreamsProgram, StreamsResult> = { steps: [], corrections: [] };

export const pipelines: Changes<PipelineProgram, PipelineResult> = {
  steps: [
    {
      entry: 'The copy mode is the default of `PostgresCdcSource`.',
      upgrade: (program) => ({ ...program, options: { 'keep.copies.equal': 'false', ...program.options } }),
    },
    {
      entry: 'NULL stays NULL',
      upgrade: (program) => ({ ...program, options: { 'value.converter.replace.null.with.default': 'true', ...program.options } }),
    },
  ],
  corrections: [],
};
