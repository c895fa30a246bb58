// A plan refers to a message by its count on a link, so removing an earlier message changes what the
// plan means. A step is instead named by the step that caused it, and means the same after others
// are removed (the approach of Scott et al., "Minimizing Faulty Executions of Distributed Systems").
//
// Saved failures store steps, so a step holds no contents of messages and no source locations.

import { isFaultAction } from '../../simulator/faults/call-fault.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { affectsOnlyMessages } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'

/** Identifies a message, a timer, a job of `ctx.work` or a boot across runs. */
export interface StepName {
  readonly kind: 'boot' | 'deliver' | 'timeout' | 'work'
  readonly node: NodeId
  /** The node of `cause`. */
  readonly from: NodeId
  /** The type of the message, or the name of the timer. */
  readonly name: string
  /** The id of the step that sent the message, set the timer or submitted the job; 0 for a boot. */
  readonly cause: number
  /** Its position, from 1, among those that agree in all of the above. */
  readonly nth: number
  /** The hash of a timer's key; 0 if there is none. */
  readonly keyHash: number
}

/** One execution of a node's code. */
export interface Step extends StepName {
  /** Positive, and unique in its list. */
  readonly id: number
  readonly at: Micros
  /** The time since the message left its sender, or since the timer was set. */
  readonly delay: Micros
  /** What it drew from its node's random stream. */
  readonly draws: readonly number[]
}

/** What a steered run follows. */
export interface StepList {
  /** Supplies the faults, the operations and the default latency. Its pins are ignored. */
  readonly plan: Plan
  readonly steps: readonly Step[]
  /** The messages that were overdue when the run ended. */
  readonly losses: readonly StepName[]
  /** By `toStepKey`, the delays of messages before any fault added to them. They are not saved. */
  readonly sent?: ReadonlyMap<string, { readonly arrivals: readonly Micros[] }>
}

/** Returns a key for a name. The copies of a duplicated message share it. */
export function toStepKey({ kind, node, name, cause, nth }: StepName): string {
  return `${cause} ${kind} ${node} ${name} ${nth}`
}

/** Copies the fields of a name, and no others. */
export function toStepName({ kind, node, from, name, cause, nth, keyHash }: StepName): StepName {
  return { kind, node, from, name, cause, nth, keyHash }
}

/** Whether a step cannot occur without its cause. A timer may also have been set by an earlier step. */
export function needsCause({ kind }: StepName): boolean {
  return kind === 'deliver' || kind === 'work'
}

/** Lists the deliveries between nodes, the last step, and the steps that have caused those. */
export function listActiveSteps(steps: readonly Step[]): Step[] {
  const ids = new Set([steps.at(-1)?.id])
  for (const { id, cause, from, node } of steps.toReversed())
    if (from !== node || ids.has(id)) ids.add(id).add(cause)
  return steps.filter(({ id }) => ids.has(id))
}

/** Whether a list of steps can express all that a fault does. */
export function isExpressibleAsSteps(fault: Fault): boolean {
  const action = fault.type === 'call' ? fault.action : fault
  if (isFaultAction(action)) return affectsOnlyMessages(action)
  return action.type === 'drop' || action.type === 'hold'
}
