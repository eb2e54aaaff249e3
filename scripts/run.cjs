// Runs another script, by its path from this directory: node scripts/run.cjs <name> [argument …]
// In the JavaScript of any Node.js, because it must be able to say that the installed one is too old.
var version = process.versions.node.split('.').map(Number);
if (version[0] < 20 || (version[0] === 20 && version[1] < 19)) {
  console.error('Millrace needs Node.js 20.19 or later, and this is ' + process.version + '. Get a newer one from https://nodejs.org.');
  process.exit(1);
}
// The script reads its own arguments from process.argv[2] on.
var script = process.argv.splice(2, 1)[0];
void import('./' + script + '.mjs');
