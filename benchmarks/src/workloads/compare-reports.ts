/** `npm run bench -- report A B`: shows two runs side by side. */
import { parseArgs } from 'node:util';
import { formatTable } from '../table.js';
import { ratiosOf } from './ratios.js';
import { readReport, reportDirectory, writeComparison } from './report-files.js';

const USAGE = 'npm run bench -- report FIRST SECOND [--report DIR], where each is the directory or the JSON file of a report';

try {
  const { values, positionals } = parseArgs({ options: { report: { type: 'string' }, help: { type: 'boolean' } }, allowPositionals: true });
  if (values.help) console.log(USAGE);
  else if (positionals.length !== 2) throw new Error(`expected two reports: ${USAGE}`);
  else {
    const runs = positionals.map(readReport);
    const ratios = ratiosOf(runs);
    if (ratios !== null) console.log(`${ratios.title}:\n${formatTable(ratios.header, ratios.lines)}\n`);
    console.log(`Report: ${writeComparison(reportDirectory(values.report ?? null), runs)}`);
  }
} catch (error) {
  console.error(`bench: ${(error as Error).message}`);
  process.exitCode = 1;
}
