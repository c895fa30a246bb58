import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { AnyMessage, NodeId } from '../node/context.ts'
import type { AnyRecord, Output, Send } from '../node/effects.ts'
import * as is from '../options/checks.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import type { Fault, States } from './fault.ts'
import { hasCallbackOrFault } from './traits.ts'

/** What a fault trigger may read of the run in order to choose its target. */
export interface TriggerContext {
  /** Simulation time in µs. */
  readonly now: Micros
  /** The nodes' current states, by node id. They must not be changed. */
  readonly states: States
  /** The trigger's own random stream, derived from the run's seed. */
  readonly random: Random
  /** An object, empty at first, in which the trigger may keep plain data during one run. */
  readonly memory: Record<string, unknown>
  /** Whether a node is running or paused, as opposed to crashed or absent. */
  isUp(node: NodeId): boolean
  /** Returns the most recent output of a type from any node, or `undefined` if there is none. */
  latest<Value extends AnyMessage = AnyRecord>(type: Value['type']): Output<Value> | undefined
}

/** The faults that a trigger injects; `null`, `undefined`, `false` or `[]` for none. */
export type TriggerResult = Fault | readonly Fault[] | null | undefined | false

/** The options of {@link faultTrigger}. Exactly one of the three callbacks is required. */
export interface FaultTriggerOptions<
  Value extends AnyMessage = AnyRecord,
  Message extends AnyMessage = AnyRecord,
> {
  /** Called for each record that any node reports with `ctx.output`. */
  readonly onOutput?: (output: Output<Value>, context: TriggerContext) => TriggerResult
  /** Called for each message that any node sends. The message has left when the fault begins. */
  readonly onSend?: (send: Send<Message>, context: TriggerContext) => TriggerResult
  /** Called at `start`, and then at intervals of `every`. */
  readonly onTimer?: (context: TriggerContext) => TriggerResult
  /**
   * The time in µs before which the trigger does nothing.
   * @defaultValue `every` for `onTimer`, and otherwise 0
   */
  readonly start?: Micros
  /**
   * In µs: the period of `onTimer`, or for the other callbacks the least time between two firings.
   * @defaultValue `onTimer` is called once; the others may fire at any time
   */
  readonly every?: Micros
  /**
   * The most firings in a run.
   * @defaultValue unlimited
   */
  readonly times?: number
  /**
   * How many of the first firings to leave out: `skip: 2` hits the third matching event.
   * @defaultValue 0
   */
  readonly skip?: number
  /**
   * The time in µs between a firing and its faults.
   * @defaultValue 0
   */
  readonly delay?: Micros
}

/** A source of faults that are chosen during the run. List it under a scenario's `faults`. */
export interface FaultTrigger {
  readonly name: string
  readonly trigger: FaultTriggerOptions
  /** @internal A suite has added it, so the user gets no warning if it never fires. */
  readonly isBuiltIn?: boolean
}

const checkOptions = is.options<FaultTriggerOptions>({
  onOutput: is.callback(),
  onSend: is.callback(),
  onTimer: is.callback(),
  start: is.time({ min: 0 }),
  every: is.time(),
  // `is.limit` also accepts `Infinity`.
  times: is.limit(is.integer()),
  skip: is.integer({ min: 0 }),
  delay: is.time({ min: 0 }),
})

/**
 * A repeatable fault whose target is chosen during the run. The trigger fires whenever its callback
 * returns a fault, until all faults end at the scenario's `healAt`. The callback may keep data only
 * in `memory`.
 * @throws UsageError for invalid options.
 * @example
 * faultTrigger('crash each leader', {
 *   every: seconds(1),
 *   onTimer({ latest }) {
 *     const leader = latest('leads')
 *     return leader && crash(leader.node, { lasts: ms(500) })
 *   },
 * })
 */
export function faultTrigger<
  Value extends AnyMessage = AnyRecord,
  Message extends AnyMessage = AnyRecord,
>(name: string, options: FaultTriggerOptions<Value, Message>): FaultTrigger {
  refuseExtraArgument('faultTrigger', 2, arguments, hasCallbackOrFault)
  is.name()(name, 'the first argument of faultTrigger(name, …)')
  const trigger = checkOptions(options, 'faultTrigger()')
  const { onOutput, onSend, onTimer, start, every } = trigger
  const callbackCount = [onOutput, onSend, onTimer].filter(Boolean).length
  is.ensure(
    callbackCount === 1,
    `Expected faultTrigger('${name}', …) to have one of onOutput, onSend and onTimer, got ${callbackCount}.`,
  )
  is.ensure(
    onTimer === undefined || (start ?? every) !== undefined,
    `Expected faultTrigger('${name}', …) to say when onTimer is called, with start or every.`,
  )
  return { name, trigger }
}
