import { builtinModules } from 'node:module'
import { expect, it } from 'vitest'
import { libraryRequire } from '../../../src/platform/compiler/files.ts'
import { BUILTIN_SPECS } from '../../../src/real-code/programs/builtins/module-specs.ts'
import { findOptionRules } from '../../../src/real-code/shared/refused-options.ts'
import { acceptedOptions, refusedFunctions } from '../programs/accepted-options.ts'
import { runProgram, writeTempFile } from '../programs/inline-programs.ts'

const run = (code: string) =>
  runProgram(
    writeTempFile(
      `const [dgram, fs, http, http2, net, util] = 'dgram fs http http2 net util'.split(' ').map(require);${code}`,
    ),
  )

/** These are emulated as a whole, without a `BuiltinSpec`. */
const customModules = ['events', 'process', 'stream']
const modules = [...Object.keys(BUILTIN_SPECS), ...customModules].filter((name) =>
  builtinModules.some((builtin) => builtin.replace('node:', '') === name),
)

/** Defines `find`, which returns the function of a name, or `undefined` if no export leads to it. */
const defineFind = `const find = (api) => {
  const [module, ...path] = api.replace('#', '.prototype.').split('.')
  return path.reduce((owner, key) => owner?.name === 'refusal' ? owner : owner?.[key], require('node:' + module))
};`

let emulatedOptions: Promise<[string, string[]][]> | undefined

/** Lists the declared options of each function that is neither refused nor Node's own. */
async function listEmulatedOptions(): Promise<[string, string[]][]> {
  const { readDeclaredOptions } = await import('../programs/declared-options.ts')
  const declared = readDeclaredOptions(modules)
  const apis = JSON.stringify([...declared.keys()])
  const refused = run(`${defineFind} for (const api of ${apis})
    if (find(api)?.name === 'refusal') console.log(api)`)
  const isNodesOwn = (api: string) => {
    const [module, key] = api.split(/[.#]/) as [string, string]
    if (customModules.includes(module)) return false
    const real = libraryRequire(`node:${module}`)
    // A flag of Node.js enables these.
    if (/^(SourceText|Synthetic)Module$/.test(key)) return true
    const { overrides, pure } = BUILTIN_SPECS[module]!
    const override = Object(overrides?.(real))[key]
    return override ? override === real[key] : overrides === undefined || pure?.test(key)
  }
  return [...declared].filter(
    ([api]) =>
      !refused.includes(api) &&
      !refusedFunctions.some((pattern) => pattern.test(api)) &&
      !isNodesOwn(api),
  )
}

const getEmulatedOptions = () => (emulatedOptions ??= listEmulatedOptions())

it('every option of an emulated function is imitated, harmless or refused', {
  tags: 'slow',
}, async () => {
  const declared = await getEmulatedOptions()
  expect(declared).toContainEqual(['net.connect', expect.arrayContaining(['blockList'])])
  const unclassified = declared.flatMap(([api, options]) => {
    const accepted = acceptedOptions
      .filter(({ apis }) => apis.test(api))
      .flatMap(({ imitated = '', harmless = '' }) => `${imitated} ${harmless}`.split(/\s+/))
    const known = [...accepted, ...Object.keys(findOptionRules(api) ?? {})]
    const rest = options.filter((option) => !known.includes(option))
    return rest.length > 0 ? `${api}: ${rest.join(' ')}` : []
  })
  expect(unclassified).toEqual([])
})

/** For the options that `'other'` would not break. */
const refusedValues: Record<string, string> = {
  buffered: "true, type: 'mark'",
  entryTypes: "['gc', 'http']",
  importModuleDynamically: '() => {}',
  proxyEnv: "{ HTTP_PROXY: 'http://proxy' }",
  type: "'dns'",
}

it('every function refuses its options in the table', { tags: 'slow' }, async () => {
  const calls = (await getEmulatedOptions()).flatMap(([api, options]) =>
    options
      .filter((option) => option in (findOptionRules(api) ?? {}))
      .map((option) => ({ api, option })),
  )
  expect(calls.length).toBeGreaterThan(100)
  const cases = calls.map(
    ({ api, option }) => `['${api}', { ${option}: ${refusedValues[option] ?? "'other'"} }]`,
  )
  const file = writeTempFile(`${defineFind}
    const [api, options] = [${cases}][process.argv[2]]
    if (api.includes('FileHandle#'))
      require('fs/promises').open('a', 'w+').then((handle) => handle[api.split('#')[1]](options))
    else if (/\\.[A-Z]\\w+$/.test(api)) new (find(api))(options)
    else find(api)(options)`)
  for (const [index, { api, option }] of calls.entries())
    expect(() => runProgram(file, { args: [`${index}`] }), api).toThrow(
      `got the option ${option} of `,
    )
})

it.for([
  ['the option referrer of fetch', "fetch('http://localhost', { referrer: 'http://localhost/a' })"],
  [
    'the option blockList of net.connect',
    'net.connect({ port: 1, blockList: new net.BlockList() })',
  ],
  [
    'the option proxyEnv of http.Agent',
    "new (class extends http.Agent {})({ proxyEnv: { http_proxy: 'a' } })",
  ],
  [
    'the option buffer of fs.readFile',
    "util.promisify(fs.readFile)('a', { buffer: Buffer.alloc(1) })",
  ],
  [
    'the option maxSessionMemory of http2.createServer',
    'http2.createServer({ maxSessionMemory: 1 })',
  ],
  [
    'the option reusePort of net.Server#listen',
    'http.createServer().listen({ port: 1, reusePort: true })',
  ],
  ['argument 4 of net.Socket#setKeepAlive', 'new net.Socket().setKeepAlive(true, 1000, 1000, 3)'],
  ['argument 2 of fs.readlinkSync', "fs.readlinkSync('a', 'buffer')"],
  [
    'the HTTP/2 setting enableConnectProtocol',
    "http2.createServer().listen(1); http2.connect('http://localhost:1', { settings: { enableConnectProtocol: true } })",
  ],
  [
    'two UDP sockets on one port',
    "for (const _ of [1, 2]) dgram.createSocket({ type: 'udp4', reuseAddr: true }).bind(1)",
  ],
])('%s is refused, even if the program catches the error', ([feature, code]) =>
  expect(() => run(`try { ${code} } catch {}`)).toThrow(`got ${feature};`),
)

it('unknown keys, absent values, defaults and raised limits pass', () => {
  const code = `
    const options = { unknown: 1, blockList: undefined, fd: null, reusePort: false }
    http.createServer({ httpValidation: 'strict', uniqueHeaders: [] }).listen({ port: 1, ...options }).close()
    new http.Agent({ proxyEnv: process.env })
    http2.createServer({ maxSessionMemory: Number.MAX_SAFE_INTEGER })
    dgram.createSocket({ type: 'udp4', reuseAddr: true }).bind(1).close()
    fs.writeFileSync('a', 'text')
    console.log(fs.readFileSync(Buffer.from('a'), 'utf8'))
    require('readline').createInterface(new http.IncomingMessage()).close()`
  expect(run(code)).toEqual(['text'])
})

it('a guarded function keeps its identity', () => {
  const code = `console.log(net.connect === net.createConnection, net.Stream === net.Socket,
    net.connect(1).on('error', () => {}).constructor === net.Socket,
    http.globalAgent.constructor === http.Agent, fs.FileReadStream === fs.ReadStream, net.Socket.name)`
  expect(run(code)).toEqual(['true true true true true Socket'])
})
