import { type Micros, ms, seconds } from '../../../kernel/time.ts'
import * as is from '../../../options/checks.ts'
import { keyValueStore } from '../../../problems/machines/key-value-store.ts'
import type { StateMachine } from '../../../problems/state-machine.ts'
import { checkStateMachine } from '../../../problems/state-machine.ts'
import { selectRules, type ZabBug } from './bugs.ts'
import type { Rules } from './rules.ts'

/** How the servers of an ensemble are set up, all alike; all of it optional. */
export interface ZabOptions {
  /** What is replicated; `keyValueStore` unless told. */
  readonly machine?: StateMachine
  /** How often a leader tells its followers that it is there, µs; 2 s unless told. */
  readonly tick?: Micros
  /** Within how many ticks followers have to be synchronized with a new leader; 10 unless told. */
  readonly initLimit?: number
  /** After how many ticks of silence a follower looks for another leader; 5 unless told. */
  readonly syncLimit?: number
  /** How long a server that has a majority's votes waits for a better one, µs; 200 ms unless told. */
  readonly finalizeWait?: Micros
  /** After how many transactions a server takes a snapshot; 100,000 unless told, and `Infinity` for never. */
  readonly snapCount?: number
  /** A planted bug, by its name in `zabBugs`. */
  readonly bug?: ZabBug
}

export type ZabSettings = Required<Omit<ZabOptions, 'bug'>> & { readonly rules: Rules }

/** The options that ZooKeeper shares with Zab. */
export const zabShape = {
  tick: is.time(),
  initLimit: is.integer(undefined, 2),
  syncLimit: is.integer(undefined, 2),
  finalizeWait: is.time(),
  snapCount: is.limit(is.integer()),
  bug: is.anything,
}

const checkOptions = is.options<ZabOptions>({ ...zabShape, machine: checkStateMachine })

/** @throws UsageError for options that make no sense. */
export function zabSettings(options: ZabOptions): ZabSettings {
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
