import fs from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Simulation, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { describe, expect, it, onTestFinished } from 'vitest'

const changeDatabase = `db['text/new'] = { source: 'iana', extensions: ['new'] }`

const afterLoading = (step) => `
  const Module = require('module'), original = ${step}
  ${step} = function (...args) {
    const result = original.apply(this, args)
    const db = require.cache['/app/node_modules/mime-db/db.json']?.exports
    if (db) ${changeDatabase}
    return result
  }`

const editFile = (path, edit) => `
  const fs = require('fs'), path = '/app/node_modules/${path}'
  fs.writeFileSync(path, fs.readFileSync(path, 'utf8')${edit})`

/** Code that runs before a process loads mime-types, and changes its tables. */
const influences = {
  'changes mime-db': `const db = require('mime-db'); ${changeDatabase}`,
  'changes its JSON module': `const db = require('mime-db/db.json'); ${changeDatabase}`,
  'replaces it in the cache': `require.cache[require.resolve('mime-db')] = { exports: {} }`,
  'rewrites its data': editFile('mime-db/db.json', `.replace('"shtml"', '"new"')`),
  'rewrites its script': editFile('mime-db/index.js', ` + ';delete module.exports["text/css"]'`),
  'hooks require': afterLoading('Module.prototype.require'),
  'hooks _load': afterLoading('Module._load'),
  'hooks _resolveFilename': afterLoading('Module._resolveFilename'),
  'hooks _compile': afterLoading('Module.prototype._compile'),
  'hooks .js': afterLoading(`Module._extensions['.js']`),
  'hooks .json': afterLoading(`Module._extensions['.json']`),
  'patches Object.keys': `const { keys } = Object; Object.keys = (value) => keys(value).reverse()`,
  'patches Object.prototype': `Object.defineProperty(Object.prototype, 'extensions', { value: ['new'], writable: true })`,
}

/** Prints a hash of all that the package shows, and then changes every table. */
const probe = `
  const mime = require('mime-types'), database = require('mime-db')
  const html = database['text/html'] ?? { extensions: [] }
  const shown = [JSON.stringify([mime, database]), mime.extensions['text/html'] === html.extensions]
  html.charset = 'own'
  html.extensions.unshift('own')
  mime.types.own = 'text/html'
  mime._extensionConflicts?.[0]?.push('own')
  shown.push(mime.contentType('own'), mime.extension('text/html'), structuredClone(html).charset)
  for (const table of [database, mime.types, mime.extensions]) Object.freeze(table)
  console.log(require('crypto').createHash('md5').update(shown.join()).digest('hex'))`

let projectCount = 0

/** Returns a function that runs the probe in a new process, after the given code. */
function createProject(installedName, { isKnown }) {
  const root = fs.mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const index = createRequire(import.meta.url).resolve(installedName)
  const packages = { 'mime-types': index, 'mime-db': createRequire(index).resolve('mime-db') }
  for (const [name, file] of Object.entries(packages))
    fs.cpSync(dirname(file), join(root, 'node_modules', name), {
      recursive: true,
      filter: (path) => !path.endsWith('node_modules'),
    })
  // No earlier test has recorded the tables for this text.
  fs.appendFileSync(join(root, 'node_modules/mime-db/db.json'), ' '.repeat(++projectCount))
  if (!isKnown) fs.appendFileSync(join(root, 'node_modules/mime-types/index.js'), '\n')
  fs.writeFileSync(join(root, 'package.json'), '{}')
  fs.writeFileSync(join(root, 'main.js'), `{ eval(process.env.CODE) }${probe}`)
  return (CODE = '') => {
    const nodes = { n1: program(join(root, 'main.js'), { env: { CODE } }) }
    const world = scenario({ title: 'mime-types', nodes, until: seconds(1) })
    const simulation = new Simulation(world, { seed: 1, record: true })
    expect(simulation.run().violations).toEqual([])
    return [...simulation.journal].find(({ detail }) => /^stdout/.test(detail)).detail
  }
}

/** Only the loop that builds the tables looks up the rank of a source. */
function buildsTables(run) {
  const { indexOf } = Array.prototype
  let hasRankedSource = false
  Array.prototype.indexOf = function (...args) {
    hasRankedSource ||= args[0] === 'iana'
    return indexOf.apply(this, args)
  }
  try {
    run()
  } finally {
    Array.prototype.indexOf = indexOf
  }
  return hasRankedSource
}

describe.each(['mime-types', 'mime-types-3.0.1', 'mime-types-2.1.35'])('%s', (name) => {
  it('builds its tables once, and gives each process an equal copy of its own', () => {
    const [run, runPlain] = [true, false].map((isKnown) => createProject(name, { isKnown }))
    expect([run(), run(), run()]).toEqual(Array(3).fill(runPlain()))
    expect([buildsTables(run), buildsTables(runPlain)]).toEqual([false, true])
  })
})

it.each(Object.entries(influences))(
  'a process that %s neither supplies nor gets the recorded tables',
  (_, code) => {
    const [run, runPlain] = [true, false].map((isKnown) => createProject('mime-types', { isKnown }))
    const [changed, unchanged] = [runPlain(code), runPlain()]
    expect(changed).not.toBe(unchanged)
    expect([run(code), run(), run(code), run()]).toEqual([changed, unchanged, changed, unchanged])
  },
)

it('processes that write different data to mime-db get different tables', () => {
  const [run, runPlain] = [true, false].map((isKnown) => createProject('mime-types', { isKnown }))
  const edits = ['one', 'two'].map((name) =>
    editFile('mime-db/db.json', `.replace('"shtml"', '"${name}"')`),
  )
  expect(edits.map(run)).toEqual(edits.map(runPlain))
})
