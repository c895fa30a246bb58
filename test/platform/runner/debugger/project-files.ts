// An account that must never hold 6, as handlers, as a class and as a program. In each, line 8 is the
// first of the deposit's function, and the types move it in the compiled code. The variable PAUSE
// turns on a `debugger` statement in line 10.

const types = `interface Deposit {
  type: string
  amount: number
}`

const handlers = `import { always, defineNode, defineProgram, ms, scenario } from 'lightcone'
${types}
const account = defineNode('account', { initial: () => ({ total: 0 }), persistent: ['total'], on: {
  deposit(state, { amount }: Deposit) {
    const total: number = state.total + amount
    state.total = total
    if (process.env.PAUSE) debugger
  },
} })
const payer = defineProgram('payer', { initial: () => ({}), *run(_, ctx) {
  for (const amount of [1, 2, 3]) {
    yield* ctx.sleep(ms(10))
    ctx.send('account', { type: 'deposit', amount })
  }
} })
export default scenario({
  title: 'handlers',
  nodes: { account: account(), payer: payer() },
  until: ms(100),
  holds: [always('below 6', account, ([{ total }]) => total < 6)],
})`

const account = `${types}
export class Account {
  total = 0
  onDeposit({ amount }: Deposit): void {
    const total: number = this.total + amount
    this.total = total
    if (process.env.PAUSE) debugger
  }
  receive(message: Deposit): void {
    switch (message.type) {
      case 'deposit': return this.onDeposit(message)
    }
  }
}`

const server = `import { createServer } from 'node:http'
${types}
let balance = 0
async function deposit({ amount }: Deposit): Promise<number> {
  const total: number = balance + amount
  balance = total
  if (process.env.PAUSE) debugger
  if (total === 6) throw new Error('too much')
  return total
}
async function read(request): Promise<Deposit> {
  let text = ''
  for await (const chunk of request) text += chunk
  return JSON.parse(text)
}
createServer(async (request, response) => {
  const body = await read(request)
  if (request.url === '/deposit') response.end(String(await deposit(body)))
  else response.end()
}).listen(80)`

const pay = `for (const amount of [1, 2, 3])
  await fetch('http://account/deposit', { method: 'POST', body: JSON.stringify({ amount }) })`

const programs = `import { ms, scenario } from 'lightcone'
import { program } from 'lightcone/host'
const env = { PAUSE: process.env.PAUSE ?? '' }
export default scenario({
  title: 'programs',
  nodes: { account: program('./server.ts', { env }), payer: program('./payer.ts') },
  until: ms(500),
})`

const bodies = `import { crash, ms } from 'lightcone'
import { program } from 'lightcone/host'
import { Account } from './account.ts'
import handlers from './handlers.ts'
export async function withClass(sim) {
  const account = sim.node('account', (node) => {
    const value = new Account()
    node.onMessage((message) => value.receive(message))
    return value
  })
  sim.node('payer', (node) => {
    for (const amount of [1, 2, 3])
      setTimeout(() => node.send('account', { type: 'deposit', amount }), 10 * amount)
  })
  sim.always(() => account.value?.total !== 6 || 'FIXED' in process.env)
  await sim.sleep(ms(100))
}
const server = program('./server.ts', { env: { PAUSE: process.env.PAUSE ?? '' } })
export async function withProgram(sim) {
  sim.node('account', server)
  ${pay}
}
export async function withHandlers(sim) {
  for (const [name, node] of Object.entries(handlers.nodes)) sim.node(name, node)
  await sim.sleep(ms(100))
}
export async function withFault(sim) {
  const account = sim.node('account', () => new Account())
  await sim.sleep(ms(1))
  await sim.inject(crash('account', { lasts: ms(50) }))
  await sim.sleep(ms(1))
  if (!account.value) throw new Error('down')
}
export async function withLoop(sim) {
  await sim.sleep(ms(1))
  for (;;) await null
}
export const { holds } = handlers`

/** Its replicas never exchange their values. */
const store = `import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
const values = new Map<string, unknown>()
const routes = {
  '/put'({ key, value }) {
    values.set(key, value)
  },
  '/get': ({ key }) => ({ value: values.get(key) }),
}
createServer(async (request, response) => {
  response.end(JSON.stringify(routes[request.url](await json(request)) ?? {}))
}).listen(80)`

const tests = `import { checkConformance, simulated } from 'lightcone/inline'
import 'lightcone/vitest'
import { always, cluster, scenario, seconds } from 'lightcone'
import { raft } from 'lightcone/raft'
import { check } from 'lightcone/fast-check'
import { program } from 'lightcone/host'
import { expect, test } from 'vitest'
import { holds, withClass, withHandlers, withProgram } from './bodies.ts'
import handlers from './handlers.ts'
import programs from './programs.ts'
test('simulated class', () => simulated({}, withClass))
test('simulated program', () => simulated({}, withProgram))
test('simulated handlers', () => simulated({ holds }, withHandlers))
test('toUphold handlers', () => expect(handlers).toUphold())
test('toUphold programs', () => expect(programs).toUphold())
test('toUphold token', () => expect(handlers).toUphold({ token: process.env.TOKEN }))
test('check handlers', () => check({ ...handlers, title: 'not exported' }))
test('check assert', () => check({ ...handlers, holds: [] }, { assert: (run) => run.states.account.total < 6 }))
const post = async (url, body) => (await fetch(url, { method: 'POST', body: JSON.stringify(body) })).json()
test('key-value suite', () => checkConformance('key-value', {
  program: () => program('./store.ts'),
  put: (host, key, value) => post('http://' + host + '/put', { key, value }),
  get: async (host, key) => (await post('http://' + host + '/get', { key })).value,
}))
test('built-in protocol', () => check(scenario({
  title: 'Raft',
  nodes: cluster(3, raft()),
  until: seconds(2),
  holds: [always('not all vote', raft, (all) => all.some(({ currentTerm }) => currentTerm === 0))],
})))`

const script = `import { simulated } from 'lightcone/inline'
import * as bodies from './bodies.ts'
const name = process.argv[2]
const options = { withHandlers: { holds: bodies.holds }, withLoop: { title: 'loop', continuations: 1000 } }
await simulated(options[name] ?? {}, bodies[name])`

/** Compiles TypeScript with a source map, as loaders do. */
const hooks = `import { readFileSync } from 'node:fs'
import { transformSync } from '${import.meta.resolve('rolldown/utils')}'
export function load(url, context, next) {
  if (!url.endsWith('.ts')) return next(url, context)
  const { code, map } = transformSync(url, readFileSync(new URL(url), 'utf8'), { sourcemap: true, tsconfig: false })
  const source = code + '//# source' + 'MappingURL=data:application/json;base64,' + btoa(JSON.stringify(map))
  return { format: 'module', source, shortCircuit: true }
}`

export const projectFiles: Readonly<Record<string, string>> = {
  'package.json': '{ "type": "module" }',
  'vitest.config.mjs':
    'export default { test: { testTimeout: Number(process.env.TIMEOUT ?? 0), server: { deps: { external: [/dist/] } } } }',
  'typescript.mjs':
    "import { register } from 'node:module'\nregister('./hooks.mjs', import.meta.url)",
  'hooks.mjs': hooks,
  'handlers.ts': handlers,
  'account.ts': account,
  'server.ts': server,
  'payer.ts': `${pay}\nexport {}`,
  'programs.ts': programs,
  'store.ts': store,
  'bodies.ts': bodies,
  'all.test.ts': tests,
  'script.mjs': script,
}
