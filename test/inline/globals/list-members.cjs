// Prints the public members of Node's globals and built-in modules, with a line for each owner.

const { builtinModules } = require('node:module')

/** Constants, private names, and the members that every function has. */
const ignored = /^(_|[A-Z][A-Z\d]*(_|$)|(length|name|prototype|constructor|arguments|caller)$)/

/** These have only data, or depend on how the process was started. */
const skipped =
  /(^|\.)constants$|^process\.(env|config|versions|release|features|std\w+|mainModule)$/

const owners = new Map()
const seen = new Set([Object.prototype, Function.prototype, Array.prototype])

function visit(path, owner, depth) {
  if (Object(owner) !== owner || Array.isArray(owner) || seen.has(owner) || skipped.test(path))
    return
  seen.add(owner)
  const names = Object.getOwnPropertyNames(owner).filter((name) => !ignored.test(name))
  if (names.length > 0) owners.set(path, names.sort())
  if (path.endsWith('#')) return
  visit(`${path}#`, typeof owner === 'function' ? owner.prototype : Object.getPrototypeOf(owner), 0)
  if (depth > 0) for (const name of names) visit(`${path}.${name}`, owner[name], depth - 1)
}

const modules = builtinModules.filter((name) => !/^(_|sys$)/.test(name))
owners.set('modules', modules)
for (const name of modules) visit(name, require(name), 1)
visit('globalThis', globalThis, 2)
process.stdout.write([...owners].map(([path, names]) => `${path} ${names.join(' ')}\n`).join(''))
