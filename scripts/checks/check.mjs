/** `npm run check`: everything that can be checked without running tests. Ends with one line for each check that failed. */
import { spawnSync } from 'node:child_process';
import { installPackages, root } from '../prepare.mjs';

// Constants of a module with a fixed number or text, in camelCase, and lists, sets and expressions in UPPER_CASE.
const wrongNames =
  "^(export )?const ([a-z][A-Za-z0-9]*(: [a-z]+)? = (-?[0-9][0-9_.]*n?|'[^']*');$|[A-Z][A-Z0-9_]+(: [^=]+)? = (\\[|new |/))";

const checks = [
  ['format', 'npx oxfmt --check .', 'npm run format'],
  ['types', 'npm run -s typecheck', 'correct the code, then npm run typecheck'],
  // After the type check, which writes the declarations that the linter reads.
  ['lint', 'npx oxlint --type-aware', 'npx oxlint --type-aware --fix, or correct the code'],
  ['names of constants', `! git grep -nE "${wrongNames}" -- '*.ts' '*.tsx'`, 'name them as CONTRIBUTING.md says'],
  ['imports between packages', 'npx turbo boundaries', 'correct the imports or the package.json, then npx turbo boundaries'],
  ['imports inside packages', 'node scripts/checks/check-imports.mjs', 'move what both files need to a lower level, or pass it in'],
  ['generated files', 'npm run -s generate -- --check', 'npm run generate'],
  ['public interface', 'npm run -s interface -- --check', 'restore what is gone, or record what is new with npm run interface'],
];

await installPackages();
const failures = [];
for (const [name, command, remedy] of checks) {
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(command, {
    cwd: root,
    shell: true,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    env: { ...process.env, TURBO_TELEMETRY_DISABLED: '1' },
  });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(`${status === 0 ? 'passed' : 'FAILED'}  ${name} (${seconds} s)`);
  if (status === 0) continue;
  console.log(`${stdout}${stderr}`.trim());
  failures.push(`${name}: failed. To mend it: ${remedy}`);
}
console.log(failures.length === 0 ? 'All checks passed.' : `\n${failures.join('\n')}`);
process.exitCode = failures.length === 0 ? 0 : 1;
