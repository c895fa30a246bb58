import { always } from '../../checkers/always.ts'
import { each } from '../../checkers/each.ts'
import type { Property } from '../../checkers/property.ts'
import { configured } from '../../node/configured.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { withBug } from '../../problems/planted-bug.ts'
import { type Steps, stepModel } from '../../problems/step-model.ts'
import { type CheckpointLeaseBug, checkpointLeaseBugs } from './bugs.ts'
import { rules } from './rules.ts'

/** How large the model is; all of it optional. */
export interface CheckpointModelOptions {
  /** 3 unless told. */
  readonly replicas?: number
  /** How many are given; 2 unless told. */
  readonly leases?: number
  /** A planted bug, by its name in `checkpointLeaseBugs`. */
  readonly bug?: CheckpointLeaseBug
}

/** A group as a whole. Leases count from 1, and 0 is none. */
export interface CheckpointModel {
  replicas: readonly {
    readonly isUp: boolean
    /** The leases that its log has, in their order; it survives a crash. */
    readonly log: readonly number[]
    readonly executed: number
    /** The lease that it takes for the current one. */
    readonly lease: number
    /** The lease under which it has completed a checkpoint. */
    readonly reported: number
    readonly turn: 'none' | 'may' | 'takes'
  }[]
  leader: number | null
  /** Who got each lease. */
  holders: readonly number[]
  timedOut: number
  /** Up to which lease the latest checkpoint has the log. */
  checkpointed: number
}

type Replica = CheckpointModel['replicas'][number]
type Settings = ReturnType<typeof resolveModelOptions>

const blank = { executed: 0, lease: 0, reported: 0, turn: 'none' } as const
const checked = is.settings({ replicas: is.integer(3), leases: is.integer(2), bug: is.nullable(is.name()) })

function resolveModelOptions(options: CheckpointModelOptions = {}) {
  const { bug, ...sizes } = checked(options, 'checkpointModel')
  return { ...sizes, rules: withBug(rules, checkpointLeaseBugs, bug ?? undefined) }
}

function stepsOf(model: CheckpointModel, settings: Settings): Steps<CheckpointModel> {
  const steps: Steps<CheckpointModel> = new Map()
  const { replicas, holders, timedOut } = model
  const hasQuorum = 2 * replicas.filter(({ isUp }) => isUp).length > replicas.length
  for (const place of replicas.keys()) act(model, place, hasQuorum, steps)
  if (hasQuorum && holders.length < settings.leases) grant(model, settings, steps)
  if (timedOut < holders.length)
    steps.set(`lease ${timedOut + 1} times out`, () => ({
      timedOut: timedOut + 1,
      replicas: replicas.map((one) => (one.lease > timedOut + 1 ? one : { ...one, turn: 'none' })),
    }))
  return steps
}

function act(model: CheckpointModel, place: number, hasQuorum: boolean, steps: Steps<CheckpointModel>): void {
  const { replicas, leader, holders, timedOut, checkpointed } = model
  const own = replicas[place]!
  const { isUp, log, executed, turn } = own
  const step = (what: string, change: Partial<Replica>, more: Partial<CheckpointModel> = {}) =>
    steps.set(`n${place + 1} ${what}`, () => ({
      replicas: replicas.with(place, { ...own, ...change }),
      ...more,
    }))
  const logWith = (isAdded: (lease: number) => boolean) =>
    holders.map((_, at) => at + 1).filter((lease) => log.includes(lease) || isAdded(lease))
  if (!isUp) {
    step('restarts', { isUp: true, executed: checkpointed, log: logWith((lease) => lease <= checkpointed) })
    return
  }
  step('crashes', { ...blank, isUp: false }, leader === place ? { leader: null } : {})
  for (const [from, other] of replicas.entries())
    if (other.isUp && other.log.some((lease) => !log.includes(lease)))
      step(`catches up with n${from + 1}`, { log: logWith((lease) => other.log.includes(lease)) })
  if (turn === 'takes') {
    step('ends its checkpoint', { turn: 'none', lease: 0, reported: executed }, { checkpointed: executed })
    return
  }
  if (turn === 'may') step('begins a checkpoint', { turn: 'takes' })
  if (leader === null && hasQuorum && executed === holders.length)
    step('is elected', { turn: 'none' }, { leader: place })
  const next = executed + 1
  const lease = next > timedOut ? next : 0
  if (log.includes(next))
    step(`executes lease ${next}`, {
      executed: next,
      ...(leader !== place && { lease, turn: holders[lease - 1] === place ? 'may' : 'none' }),
    })
}

/** A lease is in the logs of all who are up at once: consensus is taken for granted. */
function grant(model: CheckpointModel, settings: Settings, steps: Steps<CheckpointModel>): void {
  const { replicas, leader, holders, timedOut } = model
  if (leader === null) return
  const { lease } = replicas[leader]!
  const holder = holders[lease - 1]
  if (
    !settings.rules.mayReplace(lease <= timedOut || lease <= replicas[holder!]!.reported, holder === leader)
  )
    return
  const next = holders.length + 1
  for (const [place, { isUp }] of replicas.entries())
    if (isUp && place !== leader)
      steps.set(`n${place + 1} gets lease ${next}`, () => ({
        holders: [...holders, place],
        replicas: replicas.map((one, at) =>
          one.isUp ? { ...one, log: [...one.log, next], lease: at === leader ? next : one.lease } : one,
        ),
      }))
}

/**
 * A group as one node without messages or clocks, small enough for `verify`. Its steps are those of the specification
 * CheckpointCoordination in tlaplus/Examples, except that no link fails.
 */
export const checkpointModel: NodeFactory<CheckpointModel, CheckpointModelOptions> = configured(
  stepModel<CheckpointModel, Settings>(
    'checkpoint-model',
    ({ replicas }) => ({
      replicas: Array.from({ length: replicas }, () => ({ ...blank, isUp: true, log: [] })),
      leader: null,
      holders: [],
      timedOut: 0,
      checkpointed: 0,
    }),
    stepsOf,
  ),
  resolveModelOptions,
)

/** In the model, no two replicas believe at the same time that they may take a checkpoint. */
export const oneTurnAtATime: Property = always(
  'one turn at a time',
  checkpointModel,
  each(({ replicas }) => {
    const allowed = replicas.flatMap(({ turn }, place) => (turn === 'none' ? [] : `n${place + 1}`))
    return allowed.length < 2 || `${allowed.join(' and ')} may take a checkpoint`
  }),
)
