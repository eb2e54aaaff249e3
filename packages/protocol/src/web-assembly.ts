import { fromBase64 } from './base64.js';

// Declared here because the package compiles without the types of the browser and of Node.js.
interface WebAssemblyApi {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: unknown };
}

/** Returns the exports of a module; undefined if the runtime has no WebAssembly SIMD, forbids compiling, or has no address space left. */
export function instantiate<Exports>(base64: string): Exports | undefined {
  const api = (globalThis as { WebAssembly?: WebAssemblyApi }).WebAssembly;
  try {
    return api && (new api.Instance(new api.Module(fromBase64(base64))).exports as Exports);
  } catch {
    return undefined;
  }
}
