import { describe, expect, it } from 'vitest'
import { type Breakpoint, parseBreakpoint, runTo } from '../../../src/failures/replay/breakpoint.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { Simulation } from '../../../src/simulator/simulation/simulation.ts'
import { describeEvent } from '../../../src/simulator/trace/transcript.ts'
import { forgetfulVoters } from '../shrink/forgetful-voters.ts'

it.each<[string, Breakpoint]>([
  ['412ms', { at: ms(412) }],
  [' 1.5 s ', { at: ms(1_500) }],
  ['#120', { event: 120 }],
  ['n2  crashes', { text: 'n2 crashes' }],
  ['✂ crash n2 for 5 ms', { text: '✂ crash n2 for 5 ms' }],
])('%s is a valid breakpoint', (text, breakpoint) => {
  expect(parseBreakpoint(text)).toEqual(breakpoint)
})

it.each(['120', '#0', '', ' ', '#1.5'])('%j is not a valid breakpoint', (text) => {
  expect(() => parseBreakpoint(text)).toThrow(UsageError)
})

function runUpTo(breakpoint: Breakpoint) {
  const simulation = new Simulation(forgetfulVoters, { seed: 1, record: true })
  runTo(simulation, breakpoint)
  return simulation
}

describe('runTo advances', () => {
  it('up to and including a time', () => {
    const simulation = runUpTo({ at: ms(100) })
    expect(simulation.now).toBe(ms(100))
    expect(simulation.journal!.at(simulation.journal!.length - 1)!.at).toBeLessThanOrEqual(ms(100))
  })

  it('to the numbered event, and finishes its handler', () => {
    expect(runUpTo({ event: 1 }).journal!.length).toBe(3)
    for (const event of [6, 20, 57]) {
      const simulation = runUpTo({ event })
      const before = new Simulation(forgetfulVoters, { seed: 1, record: true })
      while (before.events < simulation.events - 1) before.step()
      expect(simulation.journal!.length).toBeGreaterThanOrEqual(event)
      expect(before.journal!.length).toBeLessThan(event)
    }
  })

  it('to the first event that matches the text', () => {
    const simulation = runUpTo({ text: 'n2 crashes' })
    const texts = [...simulation.journal!].map((event) => describeEvent(event))
    expect(texts.filter((text) => text === 'n2  crashes')).toHaveLength(1)
    expect(texts.slice(-2)).toContain('n2  crashes')
  })

  it('to the end, and throws if no event matches', () => {
    const until = { ...forgetfulVoters, until: ms(300) }
    const simulation = new Simulation(until, { seed: 1, record: true })
    expect(() => runTo(simulation, { text: 'no such thing' })).toThrow(
      /Expected an event of the run to read 'no such thing', but none does; it has \d+ events/,
    )
    expect(() => runUpTo({ event: 1_000_000 })).toThrow(
      /to reach event #1000000, but it has \d+ events/,
    )
  })
})
