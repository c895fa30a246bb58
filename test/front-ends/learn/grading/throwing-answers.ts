/** Answers to the counting course that throw on the line marked `// here`. */

interface ThrowingAnswer {
  readonly name: string
  readonly source: string
  /** Returns the expected start of the feedback, after the name of the test. */
  readonly expected: (location: string) => string
}

const createNode = (fields: string, helpers = '') => `import { defineNode, ms } from 'lightcone'
type Erased = number
${helpers}
export const server = defineNode('server', {
  initial: () => ({ count: 0 as Erased }),
  ${fields}
})`
const createHandler = (body: string, helpers?: string) =>
  createNode(`on: { ping(state, _message, ctx) {\n${body}\n} },`, helpers)
const createProgram = (body: string) => `import { defineProgram } from 'lightcone'
export const server = defineProgram('server', {
  initial: () => ({}),
  *run(state, ctx) {
    yield* ctx.receive()
    ${body}
  },
})`

const inHandler = (error: string) => (location: string) =>
  `At ${location}, a handler of a (server) threw ${error}`

export const throwingAnswers: readonly ThrowingAnswer[] = [
  {
    name: 'in a handler',
    source: createHandler('state.count++\nstate.missing.count++ // here'),
    expected: inHandler('TypeError: Cannot read properties of undefined'),
  },
  {
    name: 'in the last line of a long expression',
    source: createHandler(
      'if (state.count === 0 &&\nctx.now > 0)\nctx.reply({ count: 1 +\nstate.missing.count }) // here',
    ),
    expected: inHandler('TypeError'),
  },
  {
    name: 'in a helper function',
    source: createHandler(
      'check(state)',
      'function check(state) {\nstate.missing.count++ // here\n}',
    ),
    expected: (location) =>
      `At ${location} (called from ${location.replace(/\d+$/, '9')}), a handler`,
  },
  {
    name: 'in boot',
    source: createNode("boot() {\nthrow new RangeError('too early') // here\n},"),
    expected: inHandler('RangeError: too early.'),
  },
  {
    name: 'in a timer',
    source: createNode(
      "boot: (_, ctx) => ctx.after(ms(1), 'tick'),\ntimeout: { tick() {\nunknown() // here\n} },",
    ),
    expected: inHandler('ReferenceError: unknown is not defined.'),
  },
  {
    name: 'in a generator',
    source: createProgram('state.missing.count++ // here'),
    expected: inHandler('TypeError'),
  },
  {
    name: 'in the engine, because of an argument',
    source: createHandler("ctx.send('nobody', { type: 'pong' }) // here"),
    expected: inHandler('UsageError'),
  },
  {
    name: 'in the engine, after a handler has returned',
    source: createNode('on: {\nasync ping() {}, // here\n},'),
    expected: inHandler('UsageError'),
  },
  {
    name: 'a string in a handler',
    source: createHandler("try { throw 'caught' } catch {}\nthrow 'no such key' // here"),
    expected: inHandler('"no such key".'),
  },
  {
    name: 'an object in a generator',
    source: createProgram('throw { code: 7 } // here'),
    expected: inHandler('{code: 7}.'),
  },
  {
    name: 'in initial',
    source: createNode('').replace('0 as Erased }),', 'unknown }), // here'),
    expected: (location) => `At ${location}, your code threw ReferenceError`,
  },
  {
    name: 'in an exported function',
    source: '// A factory.\nexport function server(options) {\nreturn options.size // here\n}',
    expected: (location) => `At ${location}, server threw TypeError`,
  },
  {
    name: 'as it loads',
    source: createNode('', 'export const size = BigInt("many") // here'),
    expected: (location) => `At ${location}, your code threw SyntaxError`,
  },
  {
    name: 'null as it loads',
    source: createNode('', 'if (ms(1) > 0) throw null // here'),
    expected: (location) => `At ${location}, your code threw null.`,
  },
  {
    name: 'in the engine as it loads',
    source: createNode('', "defineNode('other', { initial: 3 }) // here"),
    expected: (location) => `At ${location}: Expected`,
  },
]

/** Returns the location of the marked line. */
export function findMarkedLine(file: string, source: string): string {
  return `${file}:${source.split('\n').findIndex((line) => line.endsWith('// here')) + 1}`
}
