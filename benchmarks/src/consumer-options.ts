/** Every consumer of a benchmark has these options, so that its results can be compared between releases with different defaults. */
export const fromBeginning = { autoOffsetReset: 'earliest', isolationLevel: 'read_uncommitted', allowAutoCreateTopics: true } as const;
