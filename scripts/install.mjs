// Installs all packages that are missing, the development tools included: what `npm run typecheck` needs after `npm start`.
import { installPackages } from './prepare.mjs';

await installPackages().catch((error) => {
  console.error(error.message);
  process.exit(1);
});
