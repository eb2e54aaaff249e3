// Declared here because the package compiles without the types of the browser and of Node.js.
interface WebAssemblyApi {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: unknown };
}

/** Returns the exports of a module; undefined if the runtime has no WebAssembly SIMD, forbids compiling, or has no address space left. */
export function instantiate<Exports>(module: readonly number[]): Exports | undefined {
  const api = (globalThis as { WebAssembly?: WebAssemblyApi }).WebAssembly;
  try {
    return api && (new api.Instance(new api.Module(Uint8Array.from(module))).exports as Exports);
  } catch {
    return undefined;
  }
}
