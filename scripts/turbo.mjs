// Runs Turborepo with these arguments, through `npm` of prepare.mjs, which turns its telemetry off.
import { installPackages, npm } from './prepare.mjs';

try {
  await installPackages();
  await npm(['exec', '--no', '--', 'turbo', ...process.argv.slice(2)]);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
