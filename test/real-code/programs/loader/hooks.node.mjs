import { once } from 'node:events'
import fs from 'node:fs'
import Module, { createRequire } from 'node:module'
import { each, failure } from '../cases.mjs'

const require = createRequire(import.meta.url)

await each({
  'require goes through the members of Module'(see) {
    const { _load, _resolveFilename } = Module
    Module._load = (name, parent) => (name === 'mock' ? 7 : _load(name, parent))
    Module._resolveFilename = (name, ...rest) =>
      _resolveFilename(name.replace('@', './hooked.cjs'), ...rest)
    const { require: original } = Module.prototype
    Module.prototype.require = function (name) {
      see(name)
      return original.call(this, name)
    }
    const handler = require.extensions['.js']
    require.extensions['.js'] = (module, file) => {
      const { _compile } = module
      module._compile = (text, name) => _compile.call(module, text.replace('before', 'after'), name)
      handler(module, file)
    }
    return [require('mock'), require('@')]
  },
  'eval sees the globals of its process'() {
    globalThis.own = 1
    const local = 2
    // biome-ignore lint/security/noGlobalEval: the subject of the test
    const [indirect, direct] = [eval, eval('[local, globalThis.own, process.pid]')]
    return [
      indirect('this') === globalThis,
      indirect('own'),
      direct.pop() === process.pid,
      direct,
      local,
    ]
  },
  async 'the constructor of async functions'() {
    const AsyncFunction = (async () => {}).constructor
    const add = new AsyncFunction('a', 'return (await a) + globalThis.own')
    return [await add(Promise.resolve(2)), add instanceof AsyncFunction, AsyncFunction.name]
  },
  async 'the text of an async function has its parameters and statements'() {
    const workflow = async ({ step }, name = 'é){') => (await step.run(name)) + 1
    class Order extends Object {
      #id = 1
      async place(step) {
        await step.run(this.#id, super.toString())
      }
    }
    const copy = new Function(`return ${workflow}`)()
    return [
      /^async.*\(\{ step \}, name.*step\.run\(name\)/s.test(workflow.toString()),
      /^async.*\(step\).*step\.run\(this/s.test(String(new Order().place)),
      await copy({ step: { run: async (name) => name } }),
      String(workflow.bind(null)),
    ]
  },
  'built-in modules by name'() {
    const cluster = process.getBuiltinModule('node:cluster')
    return [
      cluster.on('message', () => {}).isPrimary,
      cluster.workers,
      process.getBuiltinModule('x'),
    ]
  },
  async watch(see) {
    fs.mkdirSync('watched')
    const watcher = fs.watch('watched')
    for (const change of [fs.openSync, fs.truncateSync, fs.unlinkSync]) {
      change('watched/a', ...(change === fs.openSync ? ['w'] : []))
      see(await once(watcher, 'change'))
    }
    watcher.close()
  },
  async 'opendir and cp'(see) {
    fs.mkdirSync('a/b', { recursive: true })
    fs.writeFileSync('a/b/c', 'c')
    await fs.promises.cp('a', 'd/e', { recursive: true })
    const directory = await fs.promises.opendir('d/e')
    for await (const entry of directory) see(entry.name, entry.isDirectory())
    see(await failure(() => directory.readSync()), await failure(() => fs.opendirSync('none')))
    return [fs.readFileSync('d/e/b/c', 'utf8'), await failure(() => fs.promises.cp('a', 'f'))]
  },
})
