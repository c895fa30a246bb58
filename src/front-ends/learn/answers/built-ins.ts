// An answer has the built-ins of a bare realm of Node.js, because `grade` runs it in one. A browser's
// worker has more: the web's globals, and often newer methods. So a site records the built-ins of the
// Node.js that writes it, and its worker removes all others.

/** The names of the members of each built-in object, by a path such as `Set.prototype`. */
export type BuiltIns = Readonly<Record<string, readonly string[]>>

type Realm = typeof globalThis

export function listBuiltIns(realm: Realm): BuiltIns {
  const owners = listOwners(realm)
  return Object.fromEntries(
    owners.map(([path, owner]) => [path, Object.getOwnPropertyNames(owner)]),
  )
}

/** Removes what `builtIns` does not list from the current realm. */
export function keepOnlyBuiltIns(builtIns: BuiltIns): void {
  const keepOnly = (owner: object, names: readonly string[] = []) => {
    for (const name of Object.getOwnPropertyNames(owner))
      if (!names.includes(name)) Reflect.deleteProperty(owner, name)
  }
  // A worker inherits most of its globals, such as `setTimeout`.
  let scope: object = globalThis
  for (; scope !== Object.prototype; scope = Object.getPrototypeOf(scope))
    keepOnly(scope, builtIns.globalThis)
  for (const [path, owner] of listOwners(globalThis)) keepOnly(owner, builtIns[path])
}

function listOwners(realm: Realm): [path: string, owner: object][] {
  const { getOwnPropertyNames, getPrototypeOf } = Object
  const roots: [string, { prototype?: object } | undefined][] = [
    ...getOwnPropertyNames(realm).map((name): [string, object] => [name, Reflect.get(realm, name)]),
    // These two have no global.
    ['%TypedArray%', getPrototypeOf(realm.Int32Array)],
    ['%IteratorPrototype%', getPrototypeOf(getPrototypeOf(new realm.Array().values()))],
  ]
  return roots
    .flatMap(([path, root]) => [
      [path, root],
      [`${path}.prototype`, root?.prototype],
    ])
    .filter((entry): entry is [string, object] => Object(entry[1]) === entry[1])
}
