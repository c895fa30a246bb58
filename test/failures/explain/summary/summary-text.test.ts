import { chaos, lateMessages, linearizable, ms, type Plan, registerModel, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import type { SummaryStep } from '../../../../src/failures/explain/summary/row.ts'
import { formatSummaryBody } from '../../../../src/failures/explain/summary/summary-text.ts'
import { catchFailure } from '../../../real-code/inline/run-once.ts'
import { unwrap } from '../unwrap.ts'

function formatSteps(...steps: Partial<SummaryStep>[]): string[] {
  const plain = { event: 0, at: 0, node: 'a', text: 'a', source: null, isFault: false, label: '' }
  return formatSummaryBody({
    headline: '',
    message: '',
    source: null,
    ending: [],
    steps: steps.map((step) => ({ ...plain, kind: 'step', arrows: [], ...step })),
  })
}

it('a short step has one line, and a long one has its details below its head', () => {
  const output = `> ${'x'.repeat(90)}`
  expect(
    formatSteps(
      { clauses: ['a starts', 'x = 1', 'saves x'], source: 'a.ts:1' },
      { clauses: ['b starts', 'x = 1', 'saves x', output], source: 'b.ts:1' },
    ),
  ).toEqual([
    '  1. 0 ms  a starts: x = 1; saves x (a.ts:1)',
    '  2. 0 ms  b starts (b.ts:1)',
    '             x = 1; saves x',
    `             ${output}`,
  ])
})

it('the long body of a call leaves its head, and breaks between fields', () => {
  const clauses = [`a calls b: PUT / {${Array(20).fill('name: "a b"').join(', ')}}`]
  const [head, ...body] = formatSteps({ kind: 'call', clauses })
  expect(head).toMatch(/PUT \/$/)
  for (const line of body) expect(line).toMatch(/^ +\{?name: .*"[,}]$/)
})

it('a source line is printed again only if the previous step of its kind had another', () => {
  const steps = [1, 1, 2, 1].map((line) => ({ source: `a.ts:${line}`, sourceKey: 'put' }))
  const lines = formatSteps(...steps, { source: 'a.ts:1', sourceKey: 'get' })
  expect(lines.map((line) => line.includes('a.ts'))).toEqual([true, false, true, true, true])
})

describe('a report on real code is short and has its cause', { tags: 'slow' }, () => {
  const ids = ['n1', 'n2', 'n3']
  const registerOptions = { seed: 1, holds: [linearizable(registerModel())] }

  /** The size leaves out indentation, and the last lines with the token and the page's path. */
  async function getReport(options: SimulatedOptions, body: (sim: Sim) => Promise<void>) {
    const { message } = await catchFailure(simulated({ corpus: false, ...options }, body))
    const report = /✗.*for every event[^\n]*/s.exec(message)![0]
    return { text: unwrap(report), size: report.replace(/^ +/gm, '').length }
  }

  async function writeTwice(sim: Sim, write: (value: string) => Promise<unknown>) {
    for (const value of ['red', 'green']) {
      await sim.sleep(ms(200))
      await sim.record({ f: 'write', key: 'x', value }, async () => {
        await write(value)
      })
    }
  }

  it('a deposed leader flushes its batch', async () => {
    const path = './summary-text/raft.mjs'
    const { Server, committedEntriesAgree } = await import(path)
    const call = { from: 'n1', to: 'n3', name: 'appended', nth: 1, phase: 'request' } as const
    const action = { type: 'pause', node: 'n3', lasts: ms(200) } as const
    const plan: Plan = {
      seed: 'systematic 1',
      faults: [{ at: 0, fault: { type: 'call', ...call, action } }],
      conditions: [],
      operations: {},
      network: { latency: ms(1), pins: [] },
    }
    const faults = [chaos({ every: ms(300) }), lateMessages()]
    const { text, size } = await getReport({ faults, plan }, async (sim) => {
      const nodes = ids.map((id) =>
        sim.node(id, (node) => {
          const peers = ids.filter((peer) => peer !== id)
          const server = new Server(id, peers, node.send, node)
          node.onMessage((message, from) => server.receive(message, from))
          return server
        }),
      )
      sim.always(() => committedEntriesAgree(nodes.flatMap(({ value }) => value ?? [])))
      await sim.sleep(seconds(2))
      await sim.endFaults()
    })
    const [, afterDeposal] = text.split(/n3 gets vote .*role: "leader" → "follower"/)
    expect(afterDeposal).toMatch(/n3: flush\(\) after 5 ms.*log \+ \{term: 2, .*saves log/)
    expect(size).toBeLessThan(5_030)
  })

  it('a promoted backup has not applied its last entry', async () => {
    const member = program('./summary-text/member.mjs')
    const post = async (url: string, body: object) => {
      const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
      return ((await response.json()) as { value?: string }).value
    }
    const { text, size } = await getReport(registerOptions, async (sim) => {
      for (const id of ids) sim.node(id, member)
      await writeTwice(sim, (value) => post('http://n1/put', { key: 'x', value }))
      await post('http://n2/promote', {})
      await sim.sleep(ms(200))
      await sim.record({ f: 'read', key: 'x' }, () => post('http://n2/get', { key: 'x' }))
    })
    expect(text).toMatch(/n2, n3: replaces .*"green"\}, appliedCount: 0 → 1/)
    expect(text).toMatch(/n1[^;\n]*: replaces .*appliedCount: 1 → 2/)
    expect(text.match(/member\.mjs:12/g)).toHaveLength(1)
    expect(text).toContain('> primary of view 2')
    expect(size).toBeLessThan(2_563)
  })

  it('a replica answers a read before it has the write', async () => {
    const replica = program('./summary-text/replica.mjs')
    const { text, size } = await getReport(registerOptions, async (sim) => {
      for (const id of ids) sim.node(id, replica)
      await writeTwice(sim, (value) => fetch(`http://n1/${value}`, { method: 'PUT' }))
      await sim.record({ f: 'read', key: 'x' }, async () => (await fetch('http://n2/')).text())
    })
    expect(text).toMatch(/n1: replaces .*"red" → "green".*\n.*read x → "red", answered by n2/)
    expect(size).toBeLessThan(1_980)
  })
})
