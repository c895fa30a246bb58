import { describe, expect, it } from 'vitest'
import { explain } from '../../../src/failures/explain/explain.ts'
import { explanationText } from '../../../src/failures/explain/explanation-text.ts'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { eventually } from '../../../src/simulator/properties/eventually.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { countedBoots, failingAfter, fewBoots } from '../shrink/counted-boots.ts'
import { forgetfulVoters } from '../shrink/forgetful-voters.ts'
import { unwrap } from './unwrap.ts'

const explanation = explain(forgetfulVoters, planOf(forgetfulVoters, 11), 'one leader a term')

describe('explain', () => {
  it('shows in few steps that a voter granted its vote, crashed, forgot it and granted it again', () => {
    const { story } = explanation
    const causes = explanation.overview.steps
    expect(causes.length).toBeLessThan(15)
    expect(causes.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/n3 gets ask .* votedFor: null → "n2"/),
    )
    const firstGrant = story.findIndex((line) =>
      /n3: timeout candidacy.*votedFor: .* → "n3"/.test(line),
    )
    const forgets = story.findIndex((line) => /n3 crashes: votedFor: "n3" → null/.test(line))
    const secondGrant = story.findIndex((line) => /n3 gets ask .*votedFor: null → "n2"/.test(line))
    expect(firstGrant).toBeGreaterThanOrEqual(0)
    expect(forgets).toBeGreaterThan(firstGrant)
    expect(secondGrant).toBeGreaterThan(forgets)
    expect(story.at(-1)).toContain('✗ one leader a term: n3 and n2 lead in term 2')
  })

  it('omits irrelevant messages', () => {
    expect(explanation.story.join('\n')).not.toContain('ping')
    expect(explanation.omitted).toBeGreaterThan(50)
  })

  it('has one script line per plan entry', () => {
    expect(explanation.script).toEqual([
      'nodes n1 n2 n3',
      'every message takes 1 ms',
      'fault#1: drop `ask` #2 from n3 to n2',
      'fault#2: at 400 ms crash n3 for 1 ms',
    ])
  })

  it('marks the entries without which the property holds', () => {
    expect(explanation.necessary).toEqual(['fault#1', 'fault#2'])
    const text = explanationText(explanation, { full: true })
    expect(text).toContain('\n  ! fault#2: at 400 ms crash n3 for 1 ms')
    expect(text).toContain('\n    every message takes 1 ms\n')
    expect(text).toMatch(
      /\(shrunk from \d+ faults and \d+ messages to 2 faults; \d+ plans tried; ! marks what/,
    )
  })

  it('marks no entry that it had no time to test', { tags: 'slow' }, () => {
    let trials = 0
    const hurried = explain(forgetfulVoters, planOf(forgetfulVoters, 11), 'one leader a term', {
      stop: () => ++trials > 20,
    })
    expect(hurried.minimal).toBe(false)
    expect(hurried.necessary).toEqual([])
    expect(explanationText(hurried, { full: true })).toContain('stopped early')
  })

  it('draws a lane per node and an arrow per message of the causal trace', () => {
    const [header, ...rows] = explanation.diagram
    expect(header!.trim().split(/\s+/)).toEqual(['n1', 'n2', 'n3'])
    expect(rows.filter((row) => !row.includes('   sends '))).toHaveLength(explanation.story.length)
    expect(rows.filter((row) => /[▶◀]/.test(row))).toHaveLength(
      explanation.story.filter((line) => /(?<!never) gets .* from /.test(line)).length,
    )
  })

  it('counts the lines of its timeline in their heading', () => {
    const timeline = unwrap(explanationText(explanation, { full: true }))
      .split('\n\n')[1]!
      .split('\n')
    expect(timeline[0]).toMatch(new RegExp(`\\((all )?${timeline.length - 1} (of \\d+ )?steps;`))
  })
})

it('a liveness violation in an idle run is reported at its end', () => {
  const idle = defineNode<{ done: number }, { type: 'none' }>('idle', {
    initial: () => ({ done: 0 }),
  })
  const served = eventually('all served', idle, (all) => all.every(({ done }) => done === 2))
  const quiet = scenario({
    title: 'Nobody is served',
    nodes: { a: idle() },
    until: seconds(1),
    holds: [served],
  })
  const { violation, story } = explain(quiet, planOf(quiet, 1), served.name)
  expect(violation.at).toBe(seconds(1))
  expect(story).toEqual([expect.stringMatching(/^1 s {2}✗ all served/)])
})

describe('a causal trace', () => {
  type Message = { type: 'acquire' } | { type: 'granted' }
  const server = defineNode<{ holder: string | null }, Message>('server', {
    initial: () => ({ holder: null }),
    on: {
      acquire(state, _message, ctx) {
        state.holder ??= ctx.from
        if (state.holder === ctx.from) ctx.reply({ type: 'granted' })
      },
    },
  })
  /** Retries, so that no single one of its messages is necessary. */
  const client = defineNode<{ holds: boolean }, Message, Record<never, never>, 'ask'>('client', {
    initial: () => ({ holds: false }),
    boot: (_state, ctx) => ctx.after(ms(10), 'ask'),
    on: {
      granted(state) {
        state.holds = true
      },
    },
    timeout: {
      ask(state, ctx) {
        if (!state.holds) ctx.send('server', { type: 'acquire' })
        ctx.after(ms(10), 'ask')
      },
    },
  })
  const exclusion = always(
    'exclusion',
    client,
    (all) => all.filter(({ holds }) => holds).length <= 1,
  )
  const testScenario = scenario({
    title: 'A lock is forgotten',
    nodes: { server: server(), ...cluster(2, client(), 'c') },
    network: { latency: { type: 'uniform', min: ms(1), max: ms(4) } },
    faults: [at(ms(55), crash('server', { lasts: ms(1) }))],
    until: seconds(1),
    violates: [exclusion],
  })

  it('includes the write that was lost and the other lock holder, even though their requests are retried', {
    tags: 'slow',
  }, () => {
    const { story } = explain(testScenario, planOf(testScenario, 1), 'exclusion')
    const position = (pattern: RegExp) => story.findIndex((line) => pattern.test(line))
    const set = position(/server gets acquire .*holder: null → "c(1|2)"/)
    const first = position(/c(1|2) gets granted .*holds: false → true/)
    const lost = position(/server crashes: holder: "c(1|2)" → null/)
    expect(set).toBeGreaterThanOrEqual(0)
    expect(first).toBeGreaterThan(set)
    expect(lost).toBeGreaterThan(first)
    expect(story.filter((line) => /holds: false → true/.test(line))).toHaveLength(2)
  })
})

it('names the seed that it used instead of a longer failure', { tags: 'slow' }, () => {
  const others = () => [failingAfter(5)]
  const text = explanationText(explain(countedBoots, failingAfter(8), fewBoots.name, { others }), {
    full: true,
  })
  expect(text).toContain(
    'Counterexample (from seed 5, which was smaller than the given failure at one stage of shrinking;',
  )
})
