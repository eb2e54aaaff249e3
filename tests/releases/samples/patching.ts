/** The rules for a patch: it is an upgrade step of the changelog, and it names one place in its file. */
import type { Patch } from './patches.js';

/** The names of the entries of a release that have an upgrade step. */
export function upgradeSteps(changelog: string, version: string): string[] {
  const section = changelog.split(/^## /m).find((text) => /^\S+/.exec(text)?.[0] === version) ?? '';
  return section.split(/^(?=- |#)/m).flatMap((entry) => /^- \*\*(.+?)\.\*\*[^]*\sUpgrade:\s+\S/.exec(entry)?.[1] ?? []);
}

/** @throws Error if the patch is not one of the steps, or does not apply */
export function patched(text: string, { step, file, edits }: Patch, steps: readonly string[]): string {
  if (!steps.includes(step)) throw new Error(`patch of ${file}: expected an entry "- **${step}.** … Upgrade: …" in CHANGELOG.md`);
  return Object.entries(edits).reduce((before, [from, to]) => {
    const count = before.split(from).length - 1;
    if (count !== 1) throw new Error(`patch "${step}" of ${file}: expected "${from}" once, but found it ${count} times`);
    return before.replace(from, () => to);
  }, text);
}
