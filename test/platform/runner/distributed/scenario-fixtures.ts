import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

/** A cheap scenario: two crashing nodes, each of which must start fewer than `maxStarts` times. */
export function restarts(maxStarts: number, atBoot = ''): string {
  return `
import { always, cluster, crashes, defineNode, ms, scenario } from 'lightcone'
const lamp = defineNode('lamp', {
  initial: () => ({ starts: 0 }),
  persistent: ['starts'],
  boot(state, ctx) { state.starts++; ${atBoot} },
  on: {},
})
export default scenario({
  title: 'Lamps restart',
  nodes: cluster(2, lamp()),
  faults: [crashes({ every: ms(40), downFor: [ms(1), ms(5)] })],
  until: ms(100),
  holds: [always('few starts', lamp, (all) => all.every(({ starts }) => starts < ${maxStarts}))],
})
`
}

/** Returns the content of each saved failure, by file name. */
export function readCorpusFiles(command: BuiltCommand, folder: string): Record<string, string> {
  const names = readdirSync(join(command.folder, folder), { recursive: true, encoding: 'utf8' })
  return Object.fromEntries(
    names
      .filter((name) => name.endsWith('.json'))
      .map((name) => [name, `${command.read(join(folder, name))}`]),
  )
}

/**
 * Of seeds 1 to 2,100, only 1536 fails, so only the first generation's guided runs count. Of those,
 * run 694 fails.
 */
export const failsLate = restarts(99, 'if (ctx.random.int(1, 7000) === 5) state.starts = 99')

/** Seeds 1 to 2,100 pass, but guided run 314 fails. */
export const failsInGuidedRun = restarts(99, 'if (ctx.random.int(1, 7000) === 6) state.starts = 99')

/** The first 40 seeds pass, with their guided and rough runs, but contested run 19 fails. */
export const failsInContestedRun = `
import { consensusSuite } from 'lightcone/conformance'
import { paxos } from 'lightcone/paxos'
export default consensusSuite(() => paxos({ values: [], bug: 'forgets-its-promise' }))`

export const measuring = restarts(99, `ctx.measure('start', ctx.now / 7, 'µs')`)

/** Seed 38 is the first that hangs. */
export const looping = restarts(99, 'while (state.starts === 6) {}')

/** A client retries a charge under `serviceFaults()`. `onCharge` is the server's handler. */
export function charges(onCharge = 'state.charges = 1'): string {
  return `
import { always, defineNode, ms, scenario, seconds, serviceFaults } from 'lightcone'
let cache
const server = defineNode('server', {
  initial: () => ({ charges: 0 }),
  on: { charge(state, _, ctx) { ${onCharge}; ctx.send(ctx.from, { type: 'charged' }) } },
})
function request({ isDone }, ctx) {
  if (isDone) return
  ctx.send('server', { type: 'charge' })
  ctx.after(ms(500), 'retry')
}
const shop = defineNode('shop', {
  initial: () => ({ isDone: false }),
  boot: request,
  timeout: { retry: request },
  on: { charged(state) { state.isDone = true } },
})
export default scenario({
  title: 'Charges',
  nodes: { shop: shop(), server: server() },
  faults: [serviceFaults()],
  until: seconds(4),
  holds: [always('one charge', server, ([{ charges }]) => charges <= 1)],
})
`
}

export const chargesTwice = charges('state.charges++')

/** Sends this many distinct events, and fails if only the one with the index `needed` is lost. */
export function manyEvents(count: number, needed = -1): string {
  return `
import { always, defineNode, ms, scenario, serviceFaults } from 'lightcone'
const types = Array.from({ length: ${count} }, (_, index) => 'event' + index)
const receive = (index) => (state) => { state.count++; state.hasNeeded ||= index === ${needed} }
const sink = defineNode('sink', {
  initial: () => ({ count: 0, hasNeeded: ${needed < 0}, isBroken: false }),
  boot: (_, ctx) => ctx.after(ms(500), 'check'),
  timeout: { check(state) { state.isBroken = !state.hasNeeded && state.count === types.length - 1 } },
  on: Object.fromEntries(types.map((type, index) => [type, receive(index)])),
})
const source = defineNode('source', {
  initial: () => ({}),
  boot(_, ctx) { for (const type of types) ctx.send('sink', { type }) },
})
export default scenario({
  title: 'Events',
  nodes: { source: source(), sink: sink() },
  faults: [serviceFaults({ kinds: ['drop'] })],
  until: ms(600),
  holds: [always('intact', sink, ([{ isBroken }]) => !isBroken)],
})
`
}
