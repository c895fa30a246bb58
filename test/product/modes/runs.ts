/**
 * Checks that every way to run a protocol gives the same run, and that this run obeys its faults.
 */
import { deepStrictEqual, strictEqual } from 'node:assert'
import { Simulation } from 'lightcone'
import { type Call, createState, nodeName, renderStored } from './interpreter.ts'
import type { Protocol } from './protocol.ts'
import { renderLayout } from './render.ts'
import { agreementTwice, createScenario, scheduleFaults } from './scenario.ts'

function start(protocol: Protocol, options: object = {}, overrides: object = {}) {
  const log: Record<string, Call[]> = {}
  for (let index = 0; index < protocol.nodes; index++) log[nodeName(index)] = []
  const model = createScenario(protocol, { violates: agreementTwice, ...overrides }, log)
  const simulation = new Simulation(model, { seed: protocol.seed, deepHash: 'exact', ...options })
  const finish = () => {
    const run = simulation.run()
    // Reading a violation's message repeats the run, which would add to the log.
    const calls = Object.fromEntries(Object.entries(log).map(([node, own]) => [node, [...own]]))
    return { run, log: calls, states: Object.values(simulation.states) }
  }
  return { simulation, finish }
}

/** Runs a protocol, and collects what each handler saw and did. */
export const observe = (protocol: Protocol, options?: object, overrides?: object) =>
  start(protocol, options, overrides).finish()

export type Observation = ReturnType<typeof observe>

const renderEach = (states: object) => Object.values(states).map(renderLayout)

function assertSameRun(actual: Observation, expected: Observation): void {
  const summarize = ({ run: { hash, events, stats, violations }, log, states }: Observation) => ({
    violations,
    log,
    states: renderEach(states),
    hash,
    events,
    stats,
  })
  deepStrictEqual(summarize(actual), summarize(expected))
}

/** Each check compares one mode with the plain run. */
export const runChecks: Record<string, (protocol: Protocol, plain: Observation) => void> = {
  // Immutable runs deliver through the general step, and `recordSent` turns off the inlined send.
  'immutable states, without the fast paths': (protocol, plain) =>
    assertSameRun(observe(protocol, { states: 'immutable', recordSent: true }), plain),

  // Rewinding a recording continues from a copy of the simulation.
  'recording, and a checkpoint'(protocol, plain) {
    const recorded = start(protocol, { record: true })
    recorded.simulation.steps(protocol.seed % (plain.run.events + 1))
    const { copy } = recorded.simulation.copy()
    assertSameRun(recorded.finish(), plain)
    strictEqual(copy.run().hash, plain.run.hash)
    deepStrictEqual(renderEach(copy.states), renderEach(plain.states))
  },

  // A write takes a microsecond, so only the times differ.
  'durable storage'(protocol, plain) {
    const summarize = ({ log, states }: Observation) => ({
      calls: Object.values(log).map((calls) => calls.map(({ at: _, ...call }) => call)),
      states: renderEach(states),
    })
    deepStrictEqual(summarize(observe(protocol, {}, { storage: { persist: 1 } })), summarize(plain))
  },

  'overlapping faults'(protocol, { log }) {
    const faults = scheduleFaults(protocol)
    const stops = ({ type }) => type === 'crash' || type === 'wipe'
    for (const [node, calls] of Object.entries(log)) {
      const own = faults.filter((fault) => fault.node === node && fault.type !== 'isolate')
      for (const [index, call] of calls.entries()) {
        const previous = calls[index - 1]
        const startedSince = (time: number) => own.filter(({ at }) => at > time && at < call.at)
        // A crash ends a pause, and a node boots before a pause holds it.
        const isEnded = (fault) =>
          !stops(fault) && (call.input === 'boot' || startedSince(fault.at).some(stops))
        const active = own.find(
          (fault) => fault.at < call.at && call.at < fault.at + fault.lasts && !isEnded(fault),
        )
        strictEqual(active, undefined, `${node} ran at ${call.at} during ${JSON.stringify(active)}`)
        const faultsSince = startedSince(previous?.at ?? 0)
        if (faultsSince.some(stops))
          strictEqual(call.input, 'boot', `${node} did not crash before ${call.at}`)
        if (call.input !== 'boot') continue
        const isEmpty = previous === undefined || faultsSince.some(({ type }) => type === 'wipe')
        strictEqual(
          call.recovered,
          isEmpty ? renderStored(protocol, createState(protocol)) : previous.stored,
        )
      }
    }
  },

  'built-in equality'(_protocol, { run }) {
    const [builtIn, expected] = agreementTwice.map(
      ({ name }) => run.violations.find(({ property }) => property === name)?.event,
    )
    strictEqual(builtIn, expected)
    strictEqual(run.violations.find(({ property }) => property === 'no-crash')?.message, undefined)
  },
}
