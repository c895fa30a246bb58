import { createInterface } from 'node:readline'
import { selectCheckedVariant } from '../../../search/verify/requirements.ts'
import { type Choice, Stepper } from '../../../search/verify/stepper.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { setPrinter } from '../../../simulator/simulation/simulated-console.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { formatViolationEvent } from '../../../simulator/trace/violation-text.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { colorize, formatMark } from '../output/colors.ts'
import { console } from '../output/console.ts'
import { formatStep } from '../output/step-text.ts'

const help = 'a number: take that step; b: back; s: the states of all nodes; q: quit'

/** `lightcone verify --step`: lets the user choose each transition interactively, with undo. */
export async function stepThrough(scenario: Scenario, seed: string): Promise<ExitCode> {
  // No run is repeated here, so handlers print as they are called.
  setPrinter(null)
  const stepper = new Stepper(scenario, seed)
  const input = createInterface({ input: process.stdin, terminal: false })
  console.log(`${colorize('bold', scenario.title)}\n${help}`)
  const initialCount = selectCheckedVariant(scenario).verify?.initial?.length ?? 1
  if (initialCount > 1)
    console.log(
      `This is the first of ${initialCount} initial states. To begin in another, put it first in verify.initial.`,
    )
  printChoices(stepper)
  for await (const line of input) {
    const command = line.trim()
    const index = /^\d+$/.test(command) ? Number(command) - 1 : -1
    const choice = stepper.choices[index]
    if (command === 'q') break
    if (command === 's') {
      for (const [id, { up, state }] of Object.entries(stepper.states))
        console.log(`  ${id}${up ? '' : ' (down)'} ${shortJson(state, 400)}`)
      prompt(stepper)
    } else if (command === 'b') {
      if (stepper.back()) printChoices(stepper)
      else console.log('This is the beginning.')
    } else if (choice !== undefined) {
      stepper.take(index)
      printEffects(choice)
      printChoices(stepper)
    } else console.log(`There is no '${command}' to choose here; ${help}.`)
  }
  input.close()
  return exitCodes.ok
}

function printChoices(stepper: Stepper): void {
  for (const [index, choice] of stepper.choices.entries()) {
    const mark = choice.violations.length > 0 ? ` ${formatMark('failed')}` : ''
    console.log(`${String(index + 1).padStart(4)}  ${formatStep(choice)}${mark}`)
  }
  if (stepper.choices.length === 0) console.log('      Nothing more can happen.')
  prompt(stepper)
}

function prompt({ depth }: Stepper): void {
  process.stdout.write(`after ${depth} ${depth === 1 ? 'step' : 'steps'} > `)
}

function printEffects({ changes, violations }: Choice): void {
  console.log('')
  for (const change of changes) console.log(`      ${change}`)
  for (const violation of violations)
    console.log(colorize('red', `      ${formatViolationEvent(violation)}`))
}
