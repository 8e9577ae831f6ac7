/// <reference lib="es2022" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />

/**
 * The symbols of `using`, for engines and compiler settings that lack them. Every module that makes
 * something disposable imports this one. The registered symbols are those that code compiled by
 * esbuild, Babel and SWC falls back to.
 */

for (const name of ["dispose", "asyncDispose"]) {
  if (name in Symbol) continue;
  // Writable, so that a polyfill which loads later and assigns unconditionally does not throw.
  const value = Symbol.for(`Symbol.${name}`);
  Reflect.defineProperty(Symbol, name, { value, writable: true, configurable: true });
}
