/** Compares the section "Known bugs" of docs/limitations.md, tests/known-bugs.md, and the tests and seeds that are expected to fail. */

export interface KnownBugPages {
  /** The text of docs/limitations.md, which describes each bug under a bold title. */
  readonly page: string;
  /** The text of tests/known-bugs.md, which names the tests of each title. */
  readonly index: string;
}

export interface ExpectedFailures {
  /** The text of each test file, by its path. */
  readonly sources: ReadonlyMap<string, string>;
  readonly seeds: readonly { readonly job: string; readonly seed: number }[];
}

// A test that is always skipped hides a bug as well as one that is expected to fail.
const anyExpectedFailure =
  /\bknownBug\(|(?:\b(?:test|it|describe)(?:\.\w+)*|\))\s*\.fails\b|\b(?:test|it|describe)(?:\.\w+)*\.(?:skip|todo)\b|['"`],\s*\{[^{}]*\b(?:fails|skip|todo): true[^{}]*\},\s*(?:async\b|\(|\w+\))/g;
const commentLines = /^\s*(?:\/\/|\/?\*).*$/gm;
const withPlainTitle = /\bknownBug\(\s*(['"])((?:(?!\1).)+)\1/g;
const listMarker = /^(?:[-*+]|\d+\.) /;
const boldTitle = /^\*\*.+?\*\*/;
const references = /Test: `[^`]+` in `[^`]+`|Seed: `[^`]+`/g;

/** Returns one message for each entry without a failing test, and for each failing test without an entry. */
export function knownBugProblems({ page, index }: KnownBugPages, { sources, seeds }: ExpectedFailures): string[] {
  const section = /^## Known bugs\n([^]*?)(?=^## |(?![^]))/m.exec(page)?.[1];
  if (section === undefined) return ['the page has no section "Known bugs"'];
  const lines = entriesOf(index.replace(/^# .*/, ''));
  const problems = titleProblems(entriesOf(section), lines);
  const expected = seeds.map(({ job, seed }) => `Seed: \`npm run simulate -- 1 ${seed} ${job}\``);
  for (const [path, text] of sources) {
    const source = text.replaceAll(commentLines, '');
    const titles = [...source.matchAll(withPlainTitle)].map((match) => match[2]);
    if ([...source.matchAll(anyExpectedFailure)].length > titles.length)
      problems.push(`${path}: write a failing or skipped test as knownBug('a plain title', 'its message', …)`);
    for (const title of titles) expected.push(`Test: \`${title}\` in \`${path}\``);
  }
  const listed: string[] = [];
  for (const entry of lines) {
    const named = entry.match(references) ?? [];
    if (named.length === 0) problems.push(`this entry names no test or seed: ${entry}`);
    listed.push(...named);
  }
  for (const one of listed) if (!expected.includes(one)) problems.push(`listed, but not expected to fail: ${one}`);
  for (const one of expected) if (!listed.includes(one)) problems.push(`expected to fail, but not listed: ${one}`);
  return problems;
}

function titleProblems(entries: readonly string[], lines: readonly string[]): string[] {
  const problems: string[] = [];
  const titlesOf = (items: readonly string[]): Set<string> => {
    const titles = new Set<string>();
    for (const item of items) {
      const title = boldTitle.exec(item)?.[0];
      if (title === undefined) problems.push(`this entry has no bold title: ${item}`);
      else if (titles.has(title)) problems.push(`two entries have the title ${title}`);
      else titles.add(title);
    }
    return titles;
  };
  const described = titlesOf(entries);
  const tested = titlesOf(lines);
  for (const title of described) if (!tested.has(title)) problems.push(`missing in tests/known-bugs.md: ${title}`);
  for (const title of tested) if (!described.has(title)) problems.push(`missing in docs/limitations.md: ${title}`);
  return problems;
}

/** The items of the section's lists, and each paragraph after its introduction, each on one line. */
function entriesOf(section: string): string[] {
  const blocks = section.trim().split(/\n\n(?=\S)|\n(?=(?:[-*+]|\d+\.) )/);
  const items = blocks.filter((block, index) => index > 0 || listMarker.test(block));
  return items.filter((item) => !/^### .*$/.test(item)).map((item) => item.replace(listMarker, '').trim().replaceAll(/\s+/g, ' '));
}
