import fs from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import vm from 'node:vm'
import { each, failure } from '../cases.mjs'

const require = createRequire(import.meta.url)

await each({
  'typeof looks through parentheses': () => new Function('return typeof((notDeclared))')(),
  'code without a file can import': async () =>
    typeof (await new Function('name', 'return import(name)')('node:fs')).readFile,
  async 'a context has its own variables and built-ins'(log) {
    const context = vm.createContext({ count: 1, setTimeout })
    vm.runInContext('var next = ++count; let hidden = 5; function get() { return hidden }', context)
    log(
      Object.keys(context).sort(),
      context.get(),
      new vm.Script('hidden + next').runInContext(context),
    )
    log(vm.runInNewContext('Array.prototype.added = 1; typeof process'), [].added)
    log(await failure(() => vm.runInNewContext('missing')), await failure(() => new vm.Script('(')))
    log(vm.compileFunction('return a + count', ['a'], { parsingContext: context })(1))
    return vm.runInContext(
      '(async () => { await new Promise((done) => setTimeout(done, 1)); return count })()',
      context,
    )
  },
  async 'a file that the program wrote can be loaded'() {
    fs.writeFileSync('port.json', '80')
    fs.writeFileSync('settings.js', 'exports.port = require("./port")')
    fs.writeFileSync('plugin.mjs', 'export default await 2')
    return [require(path.resolve('settings')), (await import(pathToFileURL('plugin.mjs'))).default]
  },
  'a stack hook gets paths that exist'() {
    const { prepareStackTrace } = Error
    Error.prepareStackTrace = (_, frames) => frames
    const [frame] = new Error().stack
    Error.prepareStackTrace = prepareStackTrace
    const name = frame.getFileName()
    return [
      fs.existsSync(name.startsWith('file:') ? fileURLToPath(name) : name),
      frame.getLineNumber(),
    ]
  },
  'the null device stays empty'() {
    fs.appendFileSync(require('os').devNull, 'lost')
    return fs.readFileSync(require('os').devNull, 'utf8')
  },
  'the disk has free space': () => fs.statfsSync('.').bavail > 0,
  'loadEnvFile keeps the variables that are set'() {
    fs.writeFileSync('.env', 'GIVEN=no\nADDED="a b"\n')
    process.loadEnvFile()
    return [process.env.GIVEN, process.env.ADDED]
  },
  'watchFile reports a missing file, and then its creation': (log) =>
    new Promise((resolve) => {
      fs.writeFileSync('draft', 'abc')
      fs.watchFile('polled', { interval: 5 }, (current, previous) => {
        log(current.size, previous.size)
        if (current.ino === 0) fs.renameSync('draft', 'polled')
        else resolve(fs.unwatchFile('polled'))
      })
    }),
})
