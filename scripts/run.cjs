// Runs another script, by its path from this directory: node scripts/run.cjs <name> [argument …]
// In the JavaScript of any Node.js, because it must be able to say that the installed one is too old.
var version = process.versions.node.split('.').map(Number);
if (version[0] < 20 || (version[0] === 20 && version[1] < 19)) {
  console.error('Millrace needs Node.js 20.19 or later, and this is ' + process.version + '. Get a newer one from https://nodejs.org.');
  process.exit(1);
}
// PowerShell drops a `--` without quotes. npm then takes the flags after it for its own, and passes them on only as variables.
if (process.platform === 'win32') {
  'quick cluster memory nodes port directory thin as-kafkajs full watch seed seeds serve'.split(' ').forEach(function (flag) {
    if (process.env['npm_config_' + flag.replace('-', '_')] === undefined) return;
    console.error(
      'npm has kept --' +
        flag +
        ' for itself. In PowerShell, write "--" with its quotes before the flags, such as: npm run bench "--" --quick',
    );
    // A variable may also come from the user's .npmrc, so only a flag that nobody sets there stops the command.
    if (flag === 'quick' || flag === 'memory') process.exit(2);
  });
}
// The script reads its own arguments from process.argv[2] on.
var script = process.argv.splice(2, 1)[0];
void import('./' + script + '.mjs');
