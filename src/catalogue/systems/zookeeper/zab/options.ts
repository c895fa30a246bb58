import { keyValueStore } from '../../../../protocols/problems/machines/key-value-store.ts'
import {
  checkStateMachine,
  type StateMachine,
} from '../../../../protocols/problems/state-machine.ts'
import { type Micros, ms, seconds } from '../../../../simulator/kernel/time.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { selectRules, type ZabBug } from './bugs.ts'
import type { Rules } from './rules.ts'

/** Options of `zab`. All servers of an ensemble should use the same ones. */
export interface ZabOptions {
  /**
   * The replicated state machine.
   * @defaultValue `keyValueStore`
   */
  readonly machine?: StateMachine
  /**
   * The leader's ping interval, in µs.
   * @defaultValue 2 s
   */
  readonly tick?: Micros
  /**
   * Ticks within which followers must synchronize with a new leader.
   * @defaultValue 10
   */
  readonly initLimit?: number
  /**
   * Ticks without a ping after which a follower starts an election.
   * @defaultValue 5
   */
  readonly syncLimit?: number
  /**
   * How long a server that sees a majority for its vote waits for a better vote, in µs.
   * @defaultValue 200 ms
   */
  readonly finalizeWait?: Micros
  /**
   * Transactions between snapshots; `Infinity` disables snapshots.
   * @defaultValue 100,000
   */
  readonly snapCount?: number
  /** A deliberate bug to enable, by its name in `zabBugs`. */
  readonly bug?: ZabBug
}

export type ZabSettings = Required<Omit<ZabOptions, 'bug'>> & { readonly rules: Rules }

/** The options that ZooKeeper shares with Zab. */
export const zabShape = {
  tick: is.time(),
  initLimit: is.integer({ min: 2 }),
  syncLimit: is.integer({ min: 2 }),
  finalizeWait: is.time(),
  // `is.limit` also accepts `Infinity`.
  snapCount: is.limit(is.integer()),
  bug: is.anything,
}

const checkOptions = is.options<ZabOptions>({ ...zabShape, machine: checkStateMachine })

/**
 * Validates the options and fills in defaults.
 * @throws UsageError if an option is invalid.
 */
export function resolveZabSettings(options: ZabOptions): ZabSettings {
  checkOptions(options, 'zab()')
  return {
    machine: options.machine ?? keyValueStore,
    tick: options.tick ?? seconds(2),
    initLimit: options.initLimit ?? 10,
    syncLimit: options.syncLimit ?? 5,
    finalizeWait: options.finalizeWait ?? ms(200),
    snapCount: options.snapCount ?? 100_000,
    rules: selectRules(options.bug),
  }
}
