/** `npm run bench -- registry`: compares a registry on our broker with servers that do nothing, each in its own process. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { ArgumentError } from '../arguments.js';
import { describeMachine, machineLine } from '../machine.js';
import { measureRegistry } from './measure.js';
import { parseRegistryOptions, REGISTRY_USAGE, type RegistryBenchOptions } from './options.js';
import { costsTable, ratesTable, NOTE } from './report.js';
import { workDirectory } from '../work-directory.js';

async function run(options: RegistryBenchOptions): Promise<void> {
  const machine = describeMachine();
  console.log(`Machine: ${machineLine(machine)}`);
  if (options.directory !== null) mkdirSync(options.directory, { recursive: true });
  const directory = workDirectory(options.directory ?? null);
  try {
    const results = await measureRegistry(options, directory, (text) => console.error(text));
    console.log(`Registry: ${results.registry}; ${options.schemas} schemas; ${options.connections} connections\n`);
    console.log(`${ratesTable(results.rates)}\n\n${costsTable(results.costs)}\n\n${NOTE}`);
    if (options.json !== null)
      writeFileSync(options.json, `${JSON.stringify({ takenAt: new Date().toISOString(), machine, ...results }, null, 2)}\n`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

try {
  const options = parseRegistryOptions(process.argv.slice(2));
  if (options.help) console.log(REGISTRY_USAGE);
  else await run(options);
} catch (error) {
  console.error(error instanceof ArgumentError ? `bench: ${error.message}` : error);
  process.exitCode = 1;
}
