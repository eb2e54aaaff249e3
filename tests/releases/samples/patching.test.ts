import { expect, test } from 'vitest';
import { patched, upgradeSteps } from './patching.js';

test('finds the entries of one release that have a name and an upgrade step', () => {
  const changelog = `# Changelog
## 0.10
### Consumers
- **\`close()\` rejects.** It reports a loss. Upgrade: catch the error.
- **No step.** It is faster.
- No name. Upgrade: nothing.
- **Two lines.** It starts earlier.
  Upgrade: set the option.
## 0.9
- **Older.** It differs. Upgrade: rename it.`;
  expect(upgradeSteps(changelog, '0.10')).toEqual(['`close()` rejects', 'Two lines']);
});

test('replaces each text literally', () => {
  expect(patched('a b c', { step: 'Step', file: 'page.md', edits: { a: '$&', c: 'd' } }, ['Step'])).toBe('$& b d');
});

test.each([
  ['Other', 'b', 'expected an entry "- **Other.** … Upgrade: …" in CHANGELOG.md'],
  ['Step', 'c', 'expected "c" once, but found it 0 times'],
  ['Step', 'a', 'expected "a" once, but found it 2 times'],
])('refuses the step %s with the text %s', (step, from, message) => {
  expect(() => patched('a b a', { step, file: 'page.md', edits: { [from]: '' } }, ['Step'])).toThrow(message);
});
