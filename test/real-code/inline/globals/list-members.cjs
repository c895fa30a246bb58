// Prints the public members of Node's globals and built-in modules, with a line for each owner.
// A line starts with all the owner's paths, because the first depends on the version and platform.

const { builtinModules } = require('node:module')

/** Constants, private names, and the members that every function has. */
const ignored = /^(_|[A-Z][A-Z\d]*(_|$)|(length|name|prototype|constructor|arguments|caller)$)/

/** These have only data, or depend on how the process was started. */
const skipped =
  /(^|\.)constants$|^process\.(env|config|versions|release|features|std\w+|mainModule)$/

const ignoredOwners = new Set([Object.prototype, Function.prototype, Array.prototype])
const pathsByOwner = new Map()

const listNames = (owner) => Object.getOwnPropertyNames(owner).filter((name) => !ignored.test(name))

function visit(path, owner, depth) {
  if (Object(owner) !== owner || Array.isArray(owner) || ignoredOwners.has(owner)) return
  if (skipped.test(path)) return
  const isNew = pathsByOwner.getOrInsert(owner, []).push(path) === 1
  if (path.endsWith('#')) return
  visit(`${path}#`, typeof owner === 'function' ? owner.prototype : Object.getPrototypeOf(owner), 0)
  if (isNew && depth > 0)
    for (const name of listNames(owner).sort()) visit(`${path}.${name}`, owner[name], depth - 1)
}

const modules = builtinModules.filter((name) => !/^(_|sys$)/.test(name))
for (const name of modules) visit(name, require(name), 1)
visit('globalThis', globalThis, 2)
const lines = [`modules ${modules.join(' ')}\n`]
for (const [owner, paths] of pathsByOwner) {
  const names = listNames(owner).sort()
  if (names.length > 0) lines.push(`${paths.join()} ${names.join(' ')}\n`)
}
process.stdout.write(lines.join(''))
