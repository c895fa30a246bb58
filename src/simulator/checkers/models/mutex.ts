import * as is from '../../options/checks.ts'
import { impossible, type Key, type Model } from '../linearizability/model.ts'
import { markAsBuiltIn } from '../linearizability/model-copies.ts'
import { normalizeKey } from './keys.ts'
import { readSuccess } from './outputs.ts'

/**
 * Acquires or releases the lock `key`. If `owner` is given, only the holder can release it;
 * otherwise every release of a held lock counts as a success.
 */
export interface MutexInput {
  readonly f: 'acquire' | 'release'
  readonly key?: Key
  readonly owner?: string
}

/**
 * `false` from an `acquire` means that the lock was held. A `release` that cannot succeed may return
 * `false` too. Success is `true`, nothing, or the operation's own key or owner. Any other output is a
 * `UsageError`.
 */
export type MutexOutput = boolean | null

export interface MutexOptions {
  /**
   * The meaning of the outcome `failed`. `ignored`: the operation had no effect. `observed`: an
   * `acquire` found the lock held, or a `release` found it free or held by another owner.
   * @defaultValue `'ignored'`
   */
  readonly failures?: 'ignored' | 'observed'
}

/** The lock's holder: `false` if it is free, `true` if the holder is anonymous. */
export type MutexState = string | boolean

const isRelease = (f: string) => f === 'release' || f === 'unlock'

/** Mutual exclusion: a lock that is not re-entrant. */
export function mutex(options: MutexOptions = {}): Model<MutexState, MutexInput, MutexOutput> {
  is.options<MutexOptions>({ failures: is.oneOf(['ignored', 'observed']) })(options, 'mutexModel()')
  const mayRelease = (holder: MutexState, owner: string | undefined) =>
    holder !== false && (holder === true || owner === undefined || owner === holder)
  return markAsBuiltIn({
    name: 'mutex',
    initial: () => false,
    step(holder, input, output) {
      const { f, owner } = input
      const isRefused = readSuccess(input, output) === false
      if (isRelease(f)) return mayRelease(holder, owner) ? false : isRefused ? holder : impossible
      if (isRefused) return holder === false ? impossible : holder
      return holder === false ? (owner ?? true) : impossible
    },
    ...(options.failures === 'observed' && {
      // Whether an operation with the outcome `failed` could have failed in this state.
      mayFail: (holder, { f, owner }) =>
        isRelease(f) ? !mayRelease(holder, owner) : holder !== false,
    }),
    key: (input) => normalizeKey(input.key),
    isRead: (input, output) => input.f === 'acquire' && output === false,
    describeOperation: ({ f, owner }, output) =>
      `${f}${owner === undefined ? '' : ` by ${owner}`}${output === false ? ', refused' : ''}`,
    describeState: (holder) =>
      holder === false ? 'free' : holder === true ? 'held' : `held by ${holder}`,
  })
}
