// Loaded into each Windows process of the suite. It makes up for what Wine lacks, so that the product needs no such code.
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');

// Wine cannot set the time for keep-alive before a socket connects, which `fetch` does.
const { setKeepAlive } = net.Socket.prototype;
net.Socket.prototype.setKeepAlive = function (...args) {
  return this.connecting ? this.once('connect', () => setKeepAlive.apply(this, args)) : setKeepAlive.apply(this, args);
};

// Wine cannot describe a file of Linux that a process has inherited as its output. Any other file stands in.
const { fstatSync } = fs;
try {
  fstatSync(1);
} catch {
  fs.fstatSync = (descriptor, options) => (descriptor === 1 ? fs.statSync(__filename, options) : fstatSync(descriptor, options));
}

// Wine cannot let a mapped file grow, as LMDB does. So the file gets its whole size first, and LMDB maps it in pieces (`remapChunks`).
const MAP_BYTES = 64 * 1024 * 1024;
const REMAP_CHUNKS = 0x4000000;
const { dlopen } = process;
process.dlopen = (module, file, ...others) => {
  dlopen(module, file, ...others);
  if (!file.includes('lmdb')) return;
  const { Env } = module.exports;
  module.exports.Env = class extends Env {
    open(options, flags, ...more) {
      const sized = { ...options, mapSize: MAP_BYTES };
      const data = options.noSubdir ? options.path : path.join(options.path, 'data.mdb');
      try {
        if (!fs.existsSync(data)) new Env().open(sized, flags, ...more);
      } catch {
        // This attempt has written the header of the file.
      }
      fs.truncateSync(data, MAP_BYTES);
      return super.open(sized, flags | REMAP_CHUNKS, ...more);
    }
  };
};

// Wine renames a directory that has an open file. Windows refuses.
const openFiles = new Map();
const keyOf = (file) => path.resolve(String(file)).toLowerCase();
const { openSync, closeSync, renameSync } = fs;
fs.openSync = (file, ...others) => {
  const descriptor = openSync(file, ...others);
  openFiles.set(descriptor, keyOf(file));
  return descriptor;
};
fs.closeSync = (descriptor) => {
  openFiles.delete(descriptor);
  closeSync(descriptor);
};
fs.renameSync = (from, to) => {
  const source = keyOf(from);
  if ([...openFiles.values()].some((file) => file.startsWith(source + path.sep)))
    throw Object.assign(new Error(`EPERM: operation not permitted, rename '${source}'`), { code: 'EPERM' });
  renameSync(from, to);
  for (const [descriptor, file] of openFiles) if (file === source) openFiles.set(descriptor, keyOf(to));
};
require('node:module').syncBuiltinESMExports();

// A process without a console gets no Ctrl-C, so the test creates a file instead. Child processes do not watch it.
const signalFile = process.env.WINDOWS_SIGNAL_FILE;
delete process.env.WINDOWS_SIGNAL_FILE;
if (signalFile !== undefined) {
  const watch = setInterval(() => {
    const signal = ['SIGINT', 'SIGKILL'].find((name) => fs.existsSync(`${signalFile}.${name}`));
    if (signal === undefined) return;
    clearInterval(watch);
    if (signal === 'SIGKILL') process.kill(process.pid, signal);
    else process.emit(signal, signal);
  }, 50);
  watch.unref();
}
