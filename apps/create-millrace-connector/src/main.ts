/** `create-millrace-connector <directory>` */
import { createProject } from './create-project.js';

const [directory, ...more] = process.argv.slice(2);
try {
  if (directory === undefined || directory.startsWith('-') || more.length > 0) {
    console.log('Usage: create-millrace-connector <directory>');
    process.exitCode = directory === '--help' ? 0 : 1;
  } else {
    createProject(directory);
    console.log(`Created a source, a sink and their tests. Next:\n\n  cd ${directory}\n  npm install\n  npm test`);
  }
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
