import http from 'node:http'
import net from 'node:net'
import { describeFault, type NodeSpec, seconds, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { type NodeHandle, type Sim, simulated } from 'lightcone/inline'
import { expect } from 'vitest'
import { serviceKinds } from '../../../src/simulator/simulation/calls/service-kinds.ts'
import { writeTempFile } from '../../real-code/programs/inline-programs.ts'
import { type Cell, getSide, type Side } from './victim-cells.ts'
import {
  handlerCallee,
  handlerCaller,
  type Observer,
  startHttpNode,
  startRedisCaller,
} from './victim-services.ts'
import { type Observations, victims } from './victims.ts'

type Node = NodeSpec | (() => Observer)

/**
 * Checks that exactly one systematic fault at the order breaks the cell's victim, and that the
 * service passes without the victim's assumption.
 * @param database The callee, for the kinds that need one.
 */
export async function checkCell(cell: Cell, database?: NodeSpec): Promise<void> {
  const { name, mode, nodeKind } = cell
  const side = getSide(mode)
  const faults = [serviceFaults({ kinds: [mode.kind], ...(side && { nodes: [side] }) })]
  const options = {
    faults,
    seeds: 1,
    until: seconds(600),
    corpus: false,
    diagnostics: 'off',
  } as const
  const start = database ? startRedisCaller : startHttpNode
  const nodes = {
    caller: createNode(cell, 'caller', start),
    callee: database ?? createNode(cell, 'callee', start),
  }

  const { failingRuns } = await simulated({ ...options, fails: /assumed/ }, async (sim) => {
    if (victims[name]!(await observe(sim, nodes), nodeKind)) throw new Error('It assumed too much.')
  })
  const fatal = failingRuns
    .filter(({ plan, callFaults }) => plan.seed === 'systematic 1' && callFaults!.length <= 1)
    .map(({ callFaults }) => callFaults![0]!)
    .filter(({ name }) => name.includes('order'))
  expect(fatal.map(describeFault)).toHaveLength(1)
  expect(fatal[0]!.phase).toBe(mode.phase)

  const { callCoverage } = await simulated(options, async (sim) => {
    const at = await observe(sim, nodes)
    expect(at(database ? 'caller stores' : 'callee receives')).toBeLessThan(at('caller is done'))
  })
  expect(callCoverage!.skipped.singleFaults).toBe(0)
}

function createNode({ mode, nodeKind }: Cell, side: Side, start: typeof startHttpNode): Node {
  if (nodeKind === 'inline nodes') return () => start(side, { http, net, ownProcess: process })
  if (nodeKind === 'handlers') {
    const connects = serviceKinds[mode.kind].scope === 'connection'
    return side === 'caller' ? handlerCaller({ connects }) : handlerCallee()
  }
  // Only `crash` needs files, and each write is one more call to fail.
  const modules = ['http', 'net', ...(mode.kind === 'crash' ? ['fs'] : [])]
  const fields = modules.map((name) => `${name}: require('${name}')`)
  return program(
    writeTempFile(`const observer = (${start})('${side}', { ${fields}, ownProcess: process })
      require('lightcone/probe').expose(() => observer)`),
  )
}

/** Runs the service until the order is confirmed and the faults are over. */
async function observe(sim: Sim, nodes: Record<Side, Node>): Promise<Observations> {
  const times = new Map<string, number>()
  const note = (fact: string) => times.has(fact) || times.set(fact, Date.now())
  for (const [side, node] of Object.entries(nodes)) {
    const handle = sim.node(side, node as NodeSpec) as NodeHandle<Partial<Observer>>
    let hasStopped = false
    sim.always(() => {
      const facts = handle.value?.facts
      hasStopped ||= facts === undefined && times.has(`${side} starts`)
      if (hasStopped && facts !== undefined) note(`${side} restarts`)
      for (const fact of facts ?? []) note(`${side} ${fact}`)
    })
  }
  await sim.until(() => times.has('caller is done'))
  await sim.endFaults()
  return (fact) => ((times.get(fact) ?? Infinity) - times.get('caller sends')!) / 1_000
}
