import { describe, expect, it } from 'vitest'
import { explainFailure } from '../../src/front-ends/learn/exercises/failing-run.ts'
import { linearizable, percent, registerModel } from '../../src/lightcone.ts'
import { at, crash } from '../../src/simulator/faults/fault.ts'
import { minutes, ms } from '../../src/simulator/kernel/time.ts'
import { constant } from '../../src/simulator/network/latency.ts'
import { defineNode, defineProgram } from '../../src/simulator/node/define-node.ts'
import { always } from '../../src/simulator/properties/always.ts'
import { eventually } from '../../src/simulator/properties/eventually.ts'
import type { Property } from '../../src/simulator/properties/property.ts'
import { scenario } from '../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'

type Message = { type: 'knock' } | { type: 'come in' }

const guest = defineProgram<{ isIn: boolean }, Message>('guest', {
  initial: () => ({ isIn: false }),
  *run(state, ctx) {
    while (!state.isIn) state.isIn = (yield* ctx.call('host', { type: 'knock' }, ms(10))) !== null
  },
})
const host = defineNode<{ knocks: number }, Message>('host', {
  initial: () => ({ knocks: 0 }),
  on: {
    knock(state, _message, ctx) {
      if (++state.knocks > 100) ctx.reply({ type: 'come in' })
    },
  },
})
const party = (until: number, holds: Scenario['holds']) =>
  scenario({
    title: 'A guest knocks',
    nodes: { guest: guest(), host: host() },
    network: { latency: constant(ms(1)) },
    faults: [at(ms(5), crash('host', { lasts: ms(1) }))],
    until,
    holds,
  })
const explain = (world: Scenario, property: string) =>
  explainFailure(['world', world], planOf(world, 1), property, { salt: null, effort: 10_000 })

describe('a failing run, as shown to a student,', () => {
  it('is shown in full when short, without references to the fault script', () => {
    const patient = always(
      'nobody knocks twice',
      host,
      ([state]) => state!.knocks < 2 || 'there it is again',
    )
    const { run, reason } = explain(party(ms(50), [patient]), patient.name)
    expect(reason).toBe("'nobody knocks twice' does not hold: there it is again.")
    expect(run.story).toEqual([
      ' 0 µs  guest sends knock to host (failing-run.test.ts:20)',
      ' 1 ms  host gets knock from guest: knocks: 0 → 1',
      '10 ms  guest sends knock to host (failing-run.test.ts:20)',
      '11 ms  host gets knock from guest: knocks: 1 → 2',
      '11 ms  ✗ nobody knocks twice: there it is again',
    ])
    expect(run.diagram.at(-1)).toMatch(/✗ {3}nobody knocks twice$/)
  })

  it.each([
    ['a short run', 3],
    ['a summary', 12],
  ])('has the step that breaks a rule marked in %s', { tags: 'slow' }, (_name, knocks) => {
    const harm = always('the host is patient', host, ([state]) => state!.knocks < knocks)
    const rule = always('one knock', host, ([state]) => state!.knocks < 2 || 'a second knock')
    const world = party(ms(200), [harm])
    const grading = { salt: null, effort: 10_000 }
    const explainWith = (rule: Property) =>
      explainFailure(['world', world], planOf(world, 1), harm.name, grading, { rule })
    const { run, mistake } = explainWith(rule)
    expect(mistake).toBe('a second knock')
    expect(run.story.join('\n')).toMatch(/knocks: 1 → 2.*\n +◆ a second knock/)
    const unbroken = explainWith(always('anything goes', host, () => true))
    expect([unbroken.mistake, unbroken.run.story.join().includes('◆')]).toEqual([undefined, false])
  })

  it('has one arrow for each delivery of a duplicated message', () => {
    const once = always('one knock', host, ([state]) => state!.knocks < 2)
    const world = scenario({
      title: 'A knock is duplicated',
      nodes: { guest: guest(), host: host() },
      network: { latency: constant(ms(1)), duplication: percent(100) },
      until: ms(5),
      holds: [once],
    })
    const { diagram } = explain(world, once.name).run
    expect(diagram.filter((line) => line.includes('duplicate'))).toHaveLength(1)
    expect(diagram.filter((line) => line.includes('▶'))).toHaveLength(2)
  })

  it('takes few reruns in a scripted lab test, and ends at the wrong result', () => {
    let runs = 0
    const tester = defineProgram<object, Message>('tester', {
      client: true,
      initial: () => ({}),
      *run(_state, ctx) {
        runs++
        const read = ctx.invoke({ type: 'read' })
        yield* ctx.sleep(ms(7))
        ctx.complete(read, 'never written')
      },
    })
    const property = linearizable(registerModel())
    const world = scenario({
      title: 'A wrong read',
      nodes: { tester: tester() },
      until: minutes(30),
      holds: [property],
    })
    const grading = { salt: null, effort: 400_000, part: 'A' }
    const { run, reason } = explainFailure(
      ['world', world],
      planOf(world, 1),
      property.name,
      grading,
    )
    expect(reason).toContain('never written')
    expect(run.plan.until).toBe(ms(7) + 1)
    expect(runs).toBeLessThanOrEqual(10)
  })

  it('counts equal timeouts, and sums up their counters', () => {
    const welcome = eventually('the guest gets in', guest, ([state]) => state!.isIn)
    const { story } = explain(party(ms(200), [welcome]), welcome.name).run
    expect(story.length).toBeLessThan(10)
    expect(story.join('\n')).toMatch(/guest sends knock to host \(\d+ times, until/)
    expect(story.join('\n')).toMatch(/knocks: 0 → (\d+) \(\1 times, until/)
  })

  it('is summarized when it is long', { tags: 'slow' }, () => {
    const patient = always('the host is patient', host, ([state]) => state!.knocks < 60)
    const { story } = explain(party(ms(900), [patient]), patient.name).run
    expect(story.length).toBeLessThan(20)
    expect(story.join('\n')).toMatch(/call to host times out after 10 ms \(\d+ times/)
    expect(story.join('\n')).toContain('knocks: 59 → 60')
  })
})
