import {
  agreement,
  allEqual,
  always,
  alwaysStep,
  at,
  convergent,
  crash,
  delayMessages,
  eventually,
  eventuallyAlways,
  faultTrigger,
  stateMachineSafety,
  validity,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { evaluateBatch, listIdleCallbacks } from '../../../../src/search/campaign/batch-verdict.ts'
import { runCampaign } from '../../../../src/search/campaign/campaign.ts'
import { decideCampaign } from '../../../../src/search/campaign/verdict.ts'
import { create, holds, kind, yes } from '../ticking-scenario.ts'

const runSeeds = (model) =>
  runCampaign(model, { seeds: [1, 2, 3, 4, 5, 6], firstGuidedRun: null }).batch
const listNotExercised = (model) => evaluateBatch(model, runSeeds(model)).notExercised

describe('a callback that selects nothing in a campaign', () => {
  const others = [at(9_000, crash('n2')), at(0, delayMessages({ by: 1 }))]

  it.for([
    ['a trigger', faultTrigger('t', { onSend() {} }), "fault trigger 't'"],
    [
      'a condition',
      { when: ({ n1 }) => n1.typo, fault: crash('n1') },
      'the condition of faults[0]',
    ],
    [
      'the filter of a delay',
      at(0, delayMessages({ by: 1, where() {} })),
      'the condition of faults[0]',
    ],
  ])('only warns beside other faults: %s', ([, source, name]) => {
    const model = create({ faults: [source, ...others] })
    expect(listIdleCallbacks(runSeeds(model))).toEqual([name])
    expect(listNotExercised(model)).toEqual([])
    expect(listNotExercised(create({ faults: [source] }))).toContain(name)
  })

  it.for([
    ['always', (view) => always('p', kind, allEqual(view))],
    ['eventually', (view) => eventually('p', kind, allEqual(view))],
    ['eventuallyAlways', (view) => eventuallyAlways('p', kind, allEqual(view))],
    ['alwaysStep', (view) => alwaysStep('p', kind, view, yes)],
    ['convergent', (view) => convergent('p', kind, { updates: ({ log }) => log, state: view })],
    ['agreement', (view) => ({ ...agreement(kind, view), name: 'p' })],
    ['validity', (view) => ({ ...validity(kind, view, []), name: 'p' })],
    [
      'entry',
      (view) => ({ ...stateMachineSafety(kind, { lastApplied: () => 1, entry: view }), name: 'p' }),
    ],
    [
      'lastApplied',
      (view) => ({ ...stateMachineSafety(kind, { lastApplied: view, entry: yes }), name: 'p' }),
    ],
  ])('is reported if it is a view: %s', ([, createProperty]) => {
    const list = (view) => listIdleCallbacks(runSeeds(create({ holds: [createProperty(view)] })))
    const name = "the view of 'p' (always undefined or empty)"
    expect(list(({ typo }) => typo)).toContain(name)
    expect(list(() => null)).not.toContain(name)
  })

  it('leaves a test undecided, unless it accepts that the view must stay undefined', () => {
    const property = alwaysStep(
      'p',
      kind,
      ({ error }) => error,
      (_, error) => error === undefined,
    )
    const model = create({ holds: [property] })
    const { batch } = runCampaign(model, { seeds: [1], firstGuidedRun: null })
    expect(decideCampaign(model, batch).verdict).toBe('undecided')
    const diagnostics = { 'not-exercised:p/view': 'off' } as const
    expect(decideCampaign({ ...model, diagnostics }, batch).verdict).toBe('passed')
    expect(listNotExercised(model)).toEqual([])
  })

  it('is not a view that a replaced monitor never evaluates', () => {
    const property = { ...alwaysStep('p', kind, yes, yes), monitor: holds[0].monitor }
    expect(listIdleCallbacks(runSeeds(create({ holds: [property] })))).toEqual([])
  })

  it('is not one that only some runs use, or that properties share', () => {
    const defined = allEqual(({ log }) => log.length)
    const model = create({
      faults: [
        { when: ({ n1 }) => n1.rare, fault: crash('n1') },
        faultTrigger('t', { onSend: (_, { states }) => states.n1.rare && crash('n2') }),
        at(0, delayMessages({ by: 1, where: yes })),
      ],
      holds: [
        always('a', kind, defined),
        always('b', kind, defined),
        alwaysStep('c', kind, ({ rare }) => rare, yes),
      ],
    })
    expect(listIdleCallbacks(runSeeds(model))).toEqual([])
  })
})
