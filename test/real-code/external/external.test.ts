import { describe, expect, it } from 'vitest'
import { maelstrom } from '../../../src/entries/maelstrom.ts'
import { at, crash, ms, Simulation, scenario, simulate } from '../../../src/lightcone.ts'
import { external } from '../../../src/real-code/external/external.ts'
import { findBase } from '../../../src/search/departures/base.ts'
import { Checkpoint } from '../../../src/simulator/simulation/checkpoints.ts'
import { createCounter, createCounting } from './counting.ts'

const run = (server, fields?) => simulate(createCounting(server, fields), { seed: 1 })
const faults = [at(ms(150), crash('n1', { lasts: ms(10) }))]

describe('an external node', { tags: 'posix' }, () => {
  let shared: ReturnType<typeof createCounter>
  const counter = (options?) => (shared ??= createCounter())(options)

  it('replies to calls, and keeps only its disk in a crash', () => {
    expect(run(counter(), { faults }).states.n1).toMatchObject({ count: 4, disk: { count: 4 } })
    expect(run(counter({ flaw: 'forgets' }), { faults }).violations).toMatchObject([
      { property: 'unique ids' },
    ])
  })

  it('has no base to depart from, although it has an option named bug', () => {
    expect(findBase(counter({ bug: 'its own' }))).toBeNull()
  })

  it('sets timers, and deletes keys', () => {
    const atBoot = {
      timers: { fixed: 5, drawn: [10, 20], cancelled: null },
      write: { count: null },
    }
    const { n1 } = run(counter({ atBoot }), { faults }).states
    expect(n1.drawn - n1.fixed).toBeGreaterThanOrEqual(5)
    expect(n1.drawn - n1.fixed).toBeLessThanOrEqual(15)
    expect(n1).not.toHaveProperty('cancelled')
    expect(run(counter({ atBoot }), { faults, until: ms(170) }).states.n1.disk).toEqual({})
  })

  it('exchanges lines, and writes logs, that are larger than a pipe', () => {
    const payload = 'é\0\n'.repeat(50_000)
    expect(run(counter({ flaw: 'logs' }), { payload }).states.c1.replies[3].payload).toBe(payload)
  })

  it('gets U+2028 and U+2029 within one line, also through node:readline', () => {
    const payload = 'a\u2028b\\\u2029c'
    expect(run(counter(), { payload }).states.c1.replies[3].payload).toBe(payload)
  })

  it('resumes from a checkpoint after its process has moved on', () => {
    const simulation = new Simulation(createCounting(counter()), { seed: 1, rewindable: true })
    simulation.steps(4)
    const checkpoint = Checkpoint.tryCreate(4, simulation)!
    const { states } = simulation.run()
    const resumed = checkpoint.resume()
    resumed.steps(100)
    expect(resumed.hosts[1].state).toEqual(states.c1)
  })

  it('serves a workload of Maelstrom', { tags: 'slow' }, () => {
    const parts = maelstrom(createCounter(), { workload: 'unique-ids', nodes: 1 })
    expect(simulate(scenario({ title: 'ids', ...parts }), { seed: 1 }).verdict).toBe('passed')
  })

  it('violates no-crash with the standard error of its last step', { tags: 'slow' }, () => {
    const [violation] = run(counter({ flaw: 'throws' })).violations
    expect(violation.property).toBe('no-crash')
    expect(violation.message).toMatch(/exited with code 1: SyntaxError.*counter\.mjs/s)
    expect(violation.message).not.toMatch(/booted|test\/real-code/)
    expect(run(counter()).verdict).toBe('passed')
  })

  it('gets only values that JSON can hold', () => {
    expect(() => run(counter({ ids: new Set() }))).toThrow(/options of n1.*'ids' is a Set/)
    expect(() => run(counter(), { payload: 1n })).toThrow(/'next'.*'payload' is a BigInt/)
  })

  it('needs a command that starts, and has no shell', () => {
    expect(() => external('python3 raft.py')).toThrow(/a program and its arguments/)
    expect(() => external(['true'], { cwd: 'missing' })).toThrow(/a folder/)
    expect(() => run(external(['echo {}'])())).toThrow(/step 1 .*not found/)
    expect(() => run(external(['./counting.ts'])())).toThrow(/not executable/)
    expect(() => run(external(['cat', 'missing'])())).toThrow(/before its first response.*missing/s)
  })

  it.each([
    [{ flaw: 'prints', text: 'got here\n' }, /step 4 of n1 \(the message 'next' .*got here/s],
    [{ flaw: 'prints', text: '{"step":4}\n' }, /step [45] of n1.*one line/s],
    [{ atBoot: { error: 'no sockets' } }, /step 1 of n1.*reports: no sockets/],
    [{ flaw: 'floods' }, /step 4 of n1.*16 MiB/],
  ])('is refused with %o', { tags: 'slow' }, (options, message) => {
    expect(() => run(counter(options))).toThrow(message)
  })

  it('is refused if it is not deterministic', { tags: 'slow' }, () => {
    expect(() => run(createCounter()({ flaw: 'random' }))).toThrow(/deterministic.*step 4 of n1/)
  })
})
