import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { each, failure } from '../cases.mjs'
import word, { count, more } from './cycle.mjs'
import script, { isSloppy } from './script.cjs'

export function early() {
  return 1
}

class Base {
  async name() {
    return `base of ${this.field}`
  }
}

class Derived extends Base {
  field = 'field'
  async name() {
    return [await super.name(), await (async () => super.name())(), await this.#hidden(1)]
  }
  async #hidden(value) {
    return [value, await super.name()]
  }
  arrow = async () => this.field
  static made = this.make()
  static async make() {
    return this.name
  }
  async *[Symbol.asyncIterator]() {
    yield this.field
  }
}

each({
  'bindings are live, across a cycle that awaits': () => [word, count, more(), count],
  async scripts() {
    const again = createRequire(import.meta.url)('./script.cjs')
    return [
      script,
      isSloppy,
      await script.hoisted,
      (await script.dynamic()).count,
      again === script,
      implicit,
    ]
  },
  'a module reads its neighbours': () =>
    readFileSync(new URL('script.cjs', import.meta.url), 'utf8').slice(0, 6),
  'a missing import': () => failure(() => import(`./${'missing'}.mjs`)),
  async classes(see) {
    const made = new Derived()
    for await (const value of made) see(value)
    return [
      await made.name(),
      await made.arrow.call(null),
      await Derived.made,
      Object.keys(Derived.prototype),
    ]
  },
  async 'objects, arguments and names'() {
    const object = {
      __proto__: { f: () => 1 },
      async f() {
        return super.f() + 1
      },
    }
    function outer() {
      return (async () => (async () => arguments[0])(3))(2)
    }
    const named = async function self(n) {
      return n ? (await self(n - 1)) + 1 : 0
    }
    const arrow = async (a, b, c = 1) => ({ a, c })
    return [
      await object.f(),
      await outer(1),
      await named(3),
      named.name,
      arrow.name,
      arrow.length,
      arrow.constructor.name,
      await arrow(2),
    ]
  },
  'wrong arguments reject': () => (async ({ a }) => a)().catch(({ name }) => name),
  async 'await in any place'(see) {
    let a
    outer: for await ({ a } of [{ a: 1 }, { a: 2 }])
      for await (const b of [3, 4]) {
        see(a, b)
        continue outer
      }
    return [
      -(await 1) + (await 2) * 3,
      `é😀${await 'x'}`,
      new (await Array)(2).length,
      typeof (await a),
    ]
  },
  async globals() {
    globalThis.own = 1
    own++
    const shadow = (Date, { process = 2 } = {}) => [Date, process]
    const { now } = Date
    Date.now = () => 7
    const patched = globalThis.Date.now()
    Date.now = now
    return [{ own }, global.own, shadow(1), patched, typeof missing, await failure(() => missing)]
  },
  'lines stay': async () => /mjs:(\d+)/.exec(new Error().stack)[1],
})
