/** Writes docs/reference/client-options.md from the tooltips of the options, so that the editor and the page say the same. */
import { posix } from 'node:path';
import { dotted } from '../../packages/config/src/options.js';
import { sections, type Section } from './sections.js';
import { problemOf, tooltipsOf, type Tooltip } from './tooltips.js';

const HEAD = `# Client options

Your editor shows these descriptions as tooltips. \`npm run generate\` writes this page from them.

An option's name in Apache Kafka follows it in parentheses. An option with no default is unset. Setting an option to its default changes nothing, unless it cannot be
combined with your other options. To get an automatic default, leave the option out: a value that you set always applies. An unknown option is rejected.`;

/** @throws Error that names each option whose tooltip lacks its meaning, default or unit, or has another default than its table */
export function optionsPage(): string {
  const problems = sections.flatMap(problemsOf);
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return `${[HEAD, ...sections.flatMap(blocksOf)].join('\n\n')}\n`;
}

function problemsOf({ types, table }: Section): string[] {
  const listed = new Set(sections.flatMap((section) => section.types.map(({ name }) => name)));
  return types.flatMap((type) => {
    const { tooltips, bases } = tooltipsOf(type);
    const problems = bases.filter((base) => !listed.has(base)).map((base) => `extends ${base}; add that to scripts/options/sections.ts`);
    for (const tooltip of tooltips) {
      const problem = problemOf(tooltip, table?.[tooltip.name]);
      if (problem !== null) problems.push(`${tooltip.name}: ${problem}`);
    }
    return problems.map((problem) => `packages/${type.file}: ${type.name} ${problem}`);
  });
}

function blocksOf(section: Section): string[] {
  const { heading, introduction, types } = section;
  const lines = types.flatMap((type) => tooltipsOf(type).tooltips).map((tooltip) => lineOf(tooltip, section));
  return [heading, ...(introduction === undefined ? [] : [introduction]), lines.join('\n')];
}

function lineOf({ name, meaning, stated, page }: Tooltip, { table, hasKafkaNames = false }: Section): string {
  const kafka = hasKafkaNames ? (table![name]!.kafka ?? dotted(name)) : '–';
  const words = [`- \`${name}\`${kafka === '–' ? '' : ` (\`${kafka}\`)`}:`, meaning];
  if (stated !== null && stated !== 'none') words.push(`Default: ${stated}.`);
  if (page !== null) words.push(`[Details](${posix.relative('docs/reference', page)}).`);
  return words.join(' ');
}
