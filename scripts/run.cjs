// Runs another script, by its name or by its path from this directory: node scripts/run.cjs <name> [argument …]
// In the JavaScript of any Node.js, because it must be able to say that the installed one is too old.
var version = process.versions.node.split('.').map(Number);
if (version[0] < 20 || (version[0] === 20 && version[1] < 19)) {
  console.error('Millrace needs Node.js 20.19 or later, and this is ' + process.version + '. Get a newer one from https://nodejs.org.');
  process.exit(1);
}
// The script reads its own arguments from process.argv[2] on.
var script = process.argv.splice(2, 1)[0];

// Without a `--` before them, npm takes flags for its own, and passes them on only as variables. PowerShell drops a `--` without quotes.
var isWindows = process.platform === 'win32';
var npmScript = process.env.npm_lifecycle_event || '';
function keptByNpm(flags) {
  return flags.split(' ').filter(function (flag) {
    return process.env['npm_config_' + flag.replace(/-/g, '_')] !== undefined;
  });
}
function explain(kept) {
  var command = 'npm run ' + npmScript + (isWindows ? ' "--" --' : ' -- --') + kept[0];
  var advice = isWindows ? 'Put -- before the flags, in PowerShell with quotes' : 'Put -- before the flags';
  console.error('npm has kept --' + kept.join(', --') + ' for itself. ' + advice + ': ' + command);
}
// A variable may also come from the user's .npmrc, so only a flag that nobody sets there stops the command.
var stopping = [];
var doubtful = [];
if (script === 'bench' && npmScript === 'bench') {
  stopping = keptByNpm(
    'quick cluster rounds round-trip seconds loads chart compare compare-pid broker broker-pid warm-pages bootstrap-server command-config ' +
      'workload rate replication-factor max-gigabytes record-size partitions compression client-processes kafkajs',
  );
  doubtful = keptByNpm('json directory source report');
} else if (script === 'start') {
  // The tool names its own flags.
  if (isWindows) stopping = keptByNpm('memory');
} else if (npmScript !== '' && script !== 'git-package' && script !== 'build-program') {
  doubtful = keptByNpm('quick cluster memory nodes port directory thin as-kafkajs full watch seed seeds serve');
}
if (stopping.length + doubtful.length > 0) explain(stopping.concat(doubtful));
if (stopping.length > 0) process.exit(2);

var folders = { check: 'checks/', 'git-package': 'packaging/', pack: 'packaging/', release: 'packaging/', test: 'testing/' };
void import('./' + (folders[script] || '') + script + '.mjs');
