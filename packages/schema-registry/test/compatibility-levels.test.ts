import { describe, expect, test } from 'vitest';
import { testCompatibility } from '../src/core/check-compatibility.js';
import { avroRecord, refusal, RegistryStory } from './registry-story.js';

const levels = ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE'] as const;

/** Version 2 is fully compatible with version 1: `old` goes, and `new` comes, both with defaults. */
const first = avroRecord('R', ['id'], ['old']);
const second = avroRecord('R', ['id'], ['new']);
/** The same steps from a first version whose `old` has no default. */
const strictFirst = avroRecord('R', ['id', 'old']);
const relaxedSecond = avroRecord('R', ['id'], ['old']);

describe.each<[string, [string, string, string], string[]]>([
  ['adds a field with a default', [first, second, avroRecord('R', ['id'], ['new', 'more'])], [...levels]],
  ['adds a field without a default', [first, second, avroRecord('R', ['id', 'more'], ['new'])], ['NONE', 'FORWARD', 'FORWARD_TRANSITIVE']],
  ['removes a field without a default', [first, second, avroRecord('R', [], ['new'])], ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE']],
  ['replaces a field without a default', [first, second, avroRecord('R', ['other'], ['new'])], ['NONE']],
  [
    'needs a field that only the latest version has',
    [first, second, avroRecord('R', ['id', 'new'])],
    ['NONE', 'BACKWARD', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL'],
  ],
  [
    'needs a field that only the oldest version has',
    [first, second, avroRecord('R', ['id', 'old'])],
    ['NONE', 'FORWARD', 'FORWARD_TRANSITIVE'],
  ],
  [
    'lacks a field that only the oldest version needs',
    [strictFirst, relaxedSecond, avroRecord('R', ['id'])],
    ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FULL'],
  ],
])('a third version that %s', (_, [oldest, latest, third], accepting) => {
  test.each(levels)('under %s', (compatibilityLevel) => {
    const story = new RegistryStory({ compatibilityLevel });
    story.register('s', oldest);
    story.register('s', latest);
    const isAccepted = accepting.includes(compatibilityLevel);
    expect(testCompatibility(story.registry, 's', 'all', { schema: third })).toEqual({ is_compatible: isAccepted });
    if (isAccepted) expect(story.register('s', third).version).toBe(3);
    else expect(refusal(() => story.register('s', third))[0]).toBe(40901);
  });
});
