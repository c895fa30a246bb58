// The catalogue of mistakes, applied to real programs and to the async nodes of inline tests.

import {
  alwaysStep,
  cluster,
  eventuallyAlways,
  keyValueModel,
  linearizable,
  ms,
  scenario,
  simulate,
  uniform,
} from 'lightcone'
import { program } from 'lightcone/host'
import { describe, expect, test } from 'vitest'
import { equal } from '../../../src/simulator/data/equal.ts'
import { runOnce } from '../../real-code/inline/run-once.ts'
import { correct, harmlessSharing, mistakes } from './mistakes.ts'

const names = ['n1', 'n2', 'n3']
const network = { latency: uniform(ms(1), ms(2)) }

function runPrograms(name, code) {
  const replica = program('./mistaken-program.ts', {
    env: { MISTAKE: name },
    state: { contents: [], view: null },
  })
  const holds = [
    eventuallyAlways('all have every write', replica, (states) =>
      states.every(({ contents }) => equal(contents, [1, 2, 3])),
    ),
    alwaysStep(
      'logs only grow',
      replica,
      ({ view }) => view,
      (before, after) => before === null || after === null || code.grows(before, after),
    ),
    linearizable(keyValueModel()),
  ]
  const model = scenario({
    title: name,
    nodes: cluster(3, replica),
    network,
    until: ms(100),
    holds,
  })
  return simulate(model, { seed: 1 }).verdict === 'passed'
}

function startReplica(code, node, options) {
  const ctx = {
    peers: names.filter((name) => name !== node.name),
    options,
    send: node.send,
    broadcast: (message) => ctx.peers.map((peer) => node.send(peer, message)),
    invoke(input) {
      let complete = null
      node.record(input, () => new Promise((resolve) => (complete = resolve)))
      return complete
    },
    // A promise delivers its value later, so it gets the output as it is now.
    complete: (complete, output) => complete(structuredClone(output)),
  }
  const state = code.initial(options)
  code.boot(state, ctx)
  node.onMessage((message) => {
    code.receive(state, message, ctx)
  })
  if (node.name === 'n1')
    for (const value of [1, 2, 3]) setTimeout(() => code.write(state, ctx, value), 10 * value)
  return state
}

function runInline(_name, code) {
  const options = { log: [] }
  const body = async (sim) => {
    const replicas = names.map((name) =>
      sim.node(name, (node) => startReplica(code, node, options)),
    )
    await sim.sleep(ms(1))
    let before = code.view(replicas[0].value)
    sim.always(() => {
      const after = structuredClone(code.view(replicas[0].value))
      const grows = code.grows(before, after)
      before = after
      return grows
    })
    await sim.sleep(ms(100))
    for (const { value } of replicas) expect(code.contents(value)).toEqual([1, 2, 3])
  }
  return runOnce(body, { network, budget: 0, holds: [linearizable(keyValueModel())] }).then(
    () => true,
    () => false,
  )
}

describe.for([
  ['programs', runPrograms],
  ['inline nodes', runInline],
])('%s', { tags: 'slow' }, ([, run]) => {
  const passes = (name, change) => run(name, { ...correct, ...change() })

  test.for(Object.entries(mistakes))(
    'fail if %s, unless copies make it harmless',
    async ([name, mistake]) => {
      expect(await passes(name, mistake)).toBe(mistake().isFalseAlarm === true)
    },
  )

  test.for(Object.entries(harmlessSharing))('pass if %s', async ([name, code]) => {
    expect(await passes(name, code)).toBe(true)
  })
})
