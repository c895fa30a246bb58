/** Returns a proxy of a global object that throws for missing properties, as a variable does. */
export function createStrictGlobal(global: object): object {
  return new Proxy(global, {
    get(_, name) {
      if (name in global) return Reflect.get(global, name)
      throw new ReferenceError(`${String(name)} is not defined`)
    },
    set: (_, name, value) => Reflect.set(global, name, value),
  })
}
