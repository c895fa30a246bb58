import * as fc from 'fast-check'
import { type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'

const createCommands = (isAllowed: boolean) =>
  fc.commands([fc.constant({ check: () => isAllowed, async run() {}, toString: () => 'write' })])

const setup = () => ({ model: {}, real: {} })
const note = '[never-ran:commands]'

const run = (options: SimulatedOptions, body: Parameters<typeof simulated>[1]) =>
  simulated({ seeds: 5, corpus: false, ...options }, body)

describe.each([
  ['alone', (commands) => commands, (operations) => operations],
  ['in a tuple', (commands) => fc.tuple(fc.nat(), commands), ([, commands]) => commands],
  ['in a record', (commands) => fc.tuple(fc.record({ commands })), ([it]) => it.commands],
])('generated commands %s', (_, wrap, unwrap) => {
  const runModel = (sim) => fc.asyncModelRun(setup, unwrap(sim.operations))

  test('are undecided if no precondition ever holds', () =>
    expect(run({ operations: wrap(createCommands(false)) }, runModel)).rejects.toThrow(note))

  test('are undecided if the body does not run them', () =>
    expect(
      run({ operations: wrap(createCommands(true)) }, (sim) =>
        expect(unwrap(sim.operations)).toBeDefined(),
      ),
    ).rejects.toThrow(note))

  test('pass if some run', () => run({ operations: wrap(createCommands(true)) }, runModel))
})

test('in one named seed, the note about commands fails no strict test', () =>
  simulated(
    { seed: 1, corpus: false, operations: createCommands(false), diagnostics: 'error' },
    async (sim) => {
      await fc.asyncModelRun(setup, sim.operations)
      expect(sim.operations).toBeInstanceOf(Array)
    },
  ))

test('operations that are no commands get no such note', () =>
  run({ operations: fc.array(fc.bigInt()) }, (sim) => expect(sim.operations).toBeDefined()))
