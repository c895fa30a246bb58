// A step of an external node under the model checker, which compares states and sends them to other
// threads. So the state holds the inputs since the boot as plain data, and each step replays them.
// If the program reports its `memory`, that replaces the inputs, and equal memories are one state.
//
// The model checker explores neither random choices nor, without a clock, time. It cannot see a
// program read them, so each step runs again with another seed and other times, and must not change.

import type { RecordingContext } from '../../search/verify/states/nodes/recording-context.ts'
import { fromKeys } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { classify, type Fields, isObject } from '../../simulator/data/kind.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type Micros, seconds } from '../../simulator/kernel/time.ts'
import { externalInputsField } from '../../simulator/node/definition.ts'
import { createRunError } from './errors.ts'
import { formatDifference, type NodeProcess } from './node-process.ts'
import { describeStep, formatEvent, type Input, type Response } from './protocol.ts'

interface TimedInput {
  readonly input: Input
  /** `null` if time is not modelled. */
  readonly time: Micros | null
  readonly memory?: unknown
}

type History = { readonly inputs: readonly TimedInput[] } | { readonly memory: unknown }

const baseline = { seed: 1, stepInterval: 0 }
const perturbed = { seed: 1_234_567_890, stepInterval: seconds(3_600) }

export function executeVerifiedStep(
  node: NodeProcess,
  state: Fields,
  input: Input,
  ctx: RecordingContext,
): Response {
  const inputs = copySorted(listInputs(state, input, ctx.time))
  try {
    const first = executeAll(node, inputs, ctx, baseline)
    const second = executeAll(node, inputs, ctx, perturbed)
    if (!equal(first.response, second.response))
      throw createRunError(
        `Expected ${describeStep(ctx.self, first.tape.eventLine)} not to depend on the seed or the time when it is verified, but it had two outcomes:\n${formatDifference(first.tape.responseLine, second.tape.responseLine)}\nFor a random delay, set a timer to [min, max]. Decide by timers alone, or let time pass with verify: { clock }.`,
      )
    const response = copySorted(first.response)
    const { memory = null } = response
    state[externalInputsField] = (memory === null ? { inputs } : { memory }) satisfies History
    return response
  } catch (error) {
    if (error instanceof UsageError) ctx.unsupportedError = error
    throw error
  }
}

function listInputs(state: Fields, input: Input, time: Micros | null): TimedInput[] {
  if (input.event === 'boot') return [{ input, time }]
  const history = state[externalInputsField] as History
  if ('inputs' in history) return [...history.inputs, { input, time }]
  return [
    { input: { event: 'boot', disk: state.disk as Fields }, time },
    { input, time, memory: history.memory },
  ]
}

function executeAll(
  node: NodeProcess,
  inputs: readonly TimedInput[],
  ctx: RecordingContext,
  { seed, stepInterval }: typeof baseline,
) {
  let result: ReturnType<NodeProcess['execute']> | undefined
  for (const [index, { input, time, memory }] of inputs.entries()) {
    const step = index + 1
    const now = time ?? step * stepInterval
    const header = { step, now, wallClock: now, seed: step === 1 ? seed : undefined, memory }
    result = node.execute(result?.tape ?? null, formatEvent(header, input, ctx))
  }
  return result!
}

/** Copies JSON data with sorted keys, so that their order does not distinguish states. */
function copySorted<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map(copySorted) as Value
  if (!isObject(value) || classify(value) !== 'record') return value
  return fromKeys(Object.keys(value).sort(), (key) => copySorted((value as Fields)[key])) as Value
}
