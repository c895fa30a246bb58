// A model in which a leader lets one follower at a time take a checkpoint, by putting leases in the
// replicated log.

import { withBug } from '../../../protocols/problems/planted-bug.ts'
import { defineStepModel, type Steps } from '../../../protocols/problems/step-model.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { each } from '../../../simulator/properties/each.ts'
import { type CheckpointLeaseBug, checkpointLeaseBugs } from './bugs.ts'
import { rules } from './rules.ts'

/** Options of `checkpointModel`. */
export interface CheckpointModelOptions {
  /**
   * Number of replicas.
   * @defaultValue 3
   */
  readonly replicas?: number
  /**
   * Number of leases to grant.
   * @defaultValue 2
   */
  readonly leases?: number
  /** A deliberate bug to enable, by its name in `checkpointLeaseBugs`. */
  readonly bug?: CheckpointLeaseBug
}

/** Global state of the replica group. Leases are numbered from 1; 0 means none. */
export interface CheckpointModel {
  replicas: readonly {
    readonly isUp: boolean
    /** The leases in the replica's log, in order. Survives a crash. */
    readonly log: readonly number[]
    /** The last lease that the replica has executed from its log. */
    readonly executed: number
    /** The lease that the replica considers current. */
    readonly lease: number
    /** The lease under which it has completed a checkpoint. */
    readonly reported: number
    /**
     * Checkpoint status: `may` if the replica believes it holds the lease, `takes` while it takes a
     * checkpoint.
     */
    readonly turn: 'none' | 'may' | 'takes'
  }[]
  leader: number | null
  /** The holder of each lease, as a replica index. */
  holders: readonly number[]
  /** The highest lease that has expired. */
  timedOut: number
  /** The last lease that the latest checkpoint covers. */
  checkpointed: number
}

type Replica = CheckpointModel['replicas'][number]
type Settings = ReturnType<typeof resolveModelOptions>

const initialVolatileState = { executed: 0, lease: 0, reported: 0, turn: 'none' } as const
const parseOptions = is.settings({
  replicas: is.nodeCount({ default: 3 }),
  leases: is.integer({ default: 2 }),
  bug: is.nullable(is.name()),
})

function resolveModelOptions(options: CheckpointModelOptions = {}) {
  const { bug, ...sizes } = parseOptions(options, 'checkpointModel')
  return { ...sizes, rules: withBug(rules, checkpointLeaseBugs, bug ?? undefined) }
}

function enabledSteps(model: CheckpointModel, settings: Settings): Steps<CheckpointModel> {
  const steps: Steps<CheckpointModel> = new Map()
  const { replicas, holders, timedOut } = model
  const hasQuorum = 2 * replicas.filter(({ isUp }) => isUp).length > replicas.length
  for (const index of replicas.keys()) addReplicaSteps(model, index, hasQuorum, steps)
  if (hasQuorum && holders.length < settings.leases) addGrantSteps(model, settings, steps)
  if (timedOut < holders.length)
    steps.set(`lease ${timedOut + 1} times out`, () => ({
      timedOut: timedOut + 1,
      replicas: replicas.map((replica) =>
        replica.lease > timedOut + 1 ? replica : { ...replica, turn: 'none' },
      ),
    }))
  return steps
}

function addReplicaSteps(
  model: CheckpointModel,
  index: number,
  hasQuorum: boolean,
  steps: Steps<CheckpointModel>,
): void {
  const { replicas, leader, holders, timedOut, checkpointed } = model
  const self = replicas[index]!
  const { isUp, log, executed, turn } = self
  const step = (
    label: string,
    change: Partial<Replica>,
    modelChange: Partial<CheckpointModel> = {},
  ) =>
    steps.set(`n${index + 1} ${label}`, () => ({
      replicas: replicas.with(index, { ...self, ...change }),
      ...modelChange,
    }))
  const extendLog = (isAdded: (lease: number) => boolean) =>
    holders
      .map((_, position) => position + 1)
      .filter((lease) => log.includes(lease) || isAdded(lease))
  if (!isUp) {
    step('restarts', {
      isUp: true,
      executed: checkpointed,
      log: extendLog((lease) => lease <= checkpointed),
    })
    return
  }
  step(
    'crashes',
    { ...initialVolatileState, isUp: false },
    leader === index ? { leader: null } : {},
  )
  for (const [from, other] of replicas.entries())
    if (other.isUp && other.log.some((lease) => !log.includes(lease)))
      step(`catches up with n${from + 1}`, { log: extendLog((lease) => other.log.includes(lease)) })
  if (turn === 'takes') {
    step(
      'ends its checkpoint',
      { turn: 'none', lease: 0, reported: executed },
      { checkpointed: executed },
    )
    return
  }
  if (turn === 'may') step('begins a checkpoint', { turn: 'takes' })
  if (leader === null && hasQuorum && executed === holders.length)
    step('is elected', { turn: 'none' }, { leader: index })
  const next = executed + 1
  const lease = next > timedOut ? next : 0
  if (log.includes(next))
    step(`executes lease ${next}`, {
      executed: next,
      ...(leader !== index && { lease, turn: holders[lease - 1] === index ? 'may' : 'none' }),
    })
}

/** Consensus is abstracted away: a grant enters the logs of all running replicas atomically. */
function addGrantSteps(
  model: CheckpointModel,
  settings: Settings,
  steps: Steps<CheckpointModel>,
): void {
  const { replicas, leader, holders, timedOut } = model
  if (leader === null) return
  const { lease } = replicas[leader]!
  const holder = holders[lease - 1]
  if (
    !settings.rules.mayReplace(
      lease <= timedOut || lease <= replicas[holder!]!.reported,
      holder === leader,
    )
  )
    return
  const next = holders.length + 1
  for (const [index, { isUp }] of replicas.entries())
    if (isUp && index !== leader)
      steps.set(`n${index + 1} gets lease ${next}`, () => ({
        holders: [...holders, index],
        replicas: replicas.map((replica, position) =>
          replica.isUp
            ? {
                ...replica,
                log: [...replica.log, next],
                lease: position === leader ? next : replica.lease,
              }
            : replica,
        ),
      }))
}

/**
 * An abstract model of the whole group as one node, without messages or clocks, small enough for
 * the model checker (`verify`). Its steps follow the CheckpointCoordination specification in
 * tlaplus/Examples, except that links never fail.
 */
export const checkpointModel: NodeFactory<CheckpointModel, CheckpointModelOptions> =
  withParsedOptions(
    defineStepModel<CheckpointModel, Settings>(
      'checkpoint-model',
      ({ replicas }) => ({
        replicas: Array.from({ length: replicas }, () => ({
          ...initialVolatileState,
          isUp: true,
          log: [],
        })),
        leader: null,
        holders: [],
        timedOut: 0,
        checkpointed: 0,
      }),
      enabledSteps,
    ),
    resolveModelOptions,
  )

/** In the model, no two replicas believe at the same time that they may take a checkpoint. */
export const oneTurnAtATime = always(
  'one turn at a time',
  checkpointModel,
  each(({ replicas }) => {
    const allowed = replicas.flatMap(({ turn }, index) => (turn === 'none' ? [] : `n${index + 1}`))
    return allowed.length < 2 || `${allowed.join(' and ')} may take a checkpoint`
  }),
)
