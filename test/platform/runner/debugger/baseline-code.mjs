// Calls functions for the first time after a report has discarded V8's baseline code.
// The argument names a case. Prints `survived` unless Node crashes.

import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { Script } from 'node:vm'
import { withTypeScript } from '../../../../src/platform/compiler/typescript.ts'
import { MethodFinder } from '../../../../src/platform/runner/debugger/method-finder.ts'

/** V8 compiles baseline code on another thread. */
const waitForCompiler = () => setTimeout(200)

const findMethods = () => new MethodFinder(() => false).close()

function compile() {
  const source = readFileSync('src/platform/runner/debugger/glue.ts', 'utf8')
  withTypeScript((ts) => ts.transpileModule(source, {}))
}

const cases = {
  async 'write the code cache'() {
    compile()
    await waitForCompiler()
  },

  async 'read the code cache'() {
    withTypeScript(() => {})
    await waitForCompiler()
    findMethods()
    compile()
  },

  async 'evaluate a module again'() {
    await import('../../../../src/entries/inline.ts')
    const functions = Array.from({ length: 100 }, () => '(x) => [1].map(() => x)')
    const callAll = (instance) => instance.map((each) => each(1))
    const unused = []
    // Whether V8 crashes depends on the order of the objects in the heap, so there are many modules.
    for (let module = 0; module < 20; module++) {
      const script = new Script(`(() => [${functions}])() // ${module}`)
      const first = script.runInThisContext()
      for (let call = 0; call < 200; call++) callAll(first)
      unused.push(...Array.from({ length: 10 }, () => script.runInThisContext()))
      globalThis.gc()
    }
    await waitForCompiler()
    findMethods()
    for (const instance of unused) callAll(instance)
  },
}

await cases[process.argv[2]]()
console.log('survived')
