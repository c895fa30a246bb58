type Exports = Record<string, unknown>
type Import = (specifier: string) => Exports

interface Module {
  exports: Exports
}

/** One of an answer's files: the indexes of the files that it imports, and its code. */
export type CompiledModule = readonly [
  imports: readonly [specifier: string, index: number][],
  evaluate: (exports: Exports, require: Import, module: Module) => void,
]

/** Evaluates the first module and returns its exports. Each other one runs at its first import. */
export function linkModules(modules: readonly CompiledModule[], importLibrary: Import): Exports {
  const loaded: Module[] = []
  const load = (index: number): Exports => {
    if (loaded[index] === undefined) {
      const [imports, evaluate] = modules[index]!
      const module = { exports: {} }
      loaded[index] = module
      const importAny = (specifier: string) => {
        const found = imports.find(([name]) => name === specifier)
        return found === undefined ? importLibrary(specifier) : load(found[1])
      }
      evaluate(module.exports, importAny, module)
    }
    return loaded[index].exports
  }
  return load(0)
}
