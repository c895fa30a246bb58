// The transitions of an abstract model of one partition's replication. ISR is the set of in-sync
// replicas. `rules` selects the protocol version; its `fences…` flags require matching leader
// epochs.

import { without } from '../../../../protocols/problems/node-lists.ts'
import type { Steps } from '../../../../protocols/problems/step-model.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import type { Rules } from '../rules.ts'

/** A controller decision. Its index in `decisions` is its leader epoch. */
interface Leadership {
  readonly leader: string | null
  readonly isr: readonly string[]
}

interface Replica extends Leadership {
  readonly epoch: number
  readonly highWatermark: number
  readonly log: readonly { readonly id: number; readonly epoch: number }[]
}

/**
 * Global state of one partition: its replicas, the controller's decisions and the authoritative
 * ISR.
 */
export interface IsrModel {
  replicas: Readonly<Record<string, Replica>>
  decisions: readonly Leadership[]
  isr: readonly string[]
  /** Number of records written so far. */
  written: number
}

export interface ModelSettings {
  readonly replicas: number
  readonly records: number
  readonly maxLeaderEpoch: number
  /** Whether only the first of several interchangeable replicas takes a step. */
  readonly symmetry: boolean
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

type IsrSteps = Steps<IsrModel>

/**
 * Returns the enabled steps. Steps copy lists and records instead of sharing them between fields,
 * because the model checker would otherwise have to check every aliasing pattern among equal
 * states.
 */
export function enabledSteps(model: IsrModel, settings: ModelSettings): IsrSteps {
  const steps: IsrSteps = new Map()
  const ids = Object.keys(model.replicas)
  const distinct = settings.symmetry
    ? ids.filter(
        (id, index) => !ids.slice(0, index).some((other) => areInterchangeable(model, id, other)),
      )
    : ids
  for (const id of distinct) {
    if (model.decisions.length <= settings.maxLeaderEpoch) addControllerSteps(model, id, steps)
    addEpochChangeSteps(model, id, settings.rules, steps)
    if (model.replicas[id]!.leader !== id) continue
    addLeaderSteps(model, id, settings, steps)
    for (const other of distinct)
      if (other !== id) addReplicationSteps(model, id, other, settings.rules, steps)
  }
  return steps
}

/** Whether swapping the two ids leaves the state unchanged. */
function areInterchangeable({ replicas, decisions, isr }: IsrModel, a: string, b: string): boolean {
  const isSymmetric = ({ leader, isr }: Leadership) =>
    leader !== a && leader !== b && isr.includes(a) === isr.includes(b)
  return (
    [...decisions, ...Object.values(replicas), { leader: null, isr }].every(isSymmetric) &&
    equal(replicas[a], replicas[b])
  )
}

const withReplicaChange = ({ replicas }: IsrModel, id: string, change: Partial<Replica>) => ({
  replicas: { ...replicas, [id]: { ...replicas[id]!, ...change } },
})

/**
 * The controller may elect or fence any in-sync replica at any time, so failures need no steps of
 * their own.
 */
function addControllerSteps({ decisions, isr }: IsrModel, id: string, steps: IsrSteps): void {
  if (!isr.includes(id)) return
  const leader = decisions.at(-1)?.leader ?? null
  const createDecision = (next: Leadership) => ({
    decisions: [...decisions, { ...next, isr: [...next.isr] }],
    isr: [...next.isr],
  })
  if (leader !== id) steps.set(`${id} is elected`, () => createDecision({ leader: id, isr }))
  steps.set(`${id} is fenced`, () =>
    createDecision({
      leader: leader === id ? null : leader,
      isr: leader === id && isr.length === 1 ? isr : without(isr, id),
    }),
  )
}

/** A replica may learn of any decision newer than its current epoch. */
function addEpochChangeSteps(model: IsrModel, id: string, rules: Rules, steps: IsrSteps): void {
  const replica = model.replicas[id]!
  for (let epoch = replica.epoch + 1; epoch < model.decisions.length; epoch++) {
    const { leader, isr } = model.decisions[epoch]!
    if (leader === id)
      steps.set(`${id} leads epoch ${epoch}`, () =>
        withReplicaChange(model, id, { epoch, leader, isr: [...isr] }),
      )
    if (
      leader === id ||
      leader === null ||
      (rules.fencesFollowers && model.replicas[leader]!.epoch !== epoch)
    )
      continue
    const truncateAt = getTruncationOffset(replica, model.replicas[leader]!, rules)
    if (truncateAt <= replica.log.length)
      steps.set(`${id} follows epoch ${epoch} from offset ${truncateAt}`, () =>
        withReplicaChange(model, id, {
          epoch,
          leader,
          isr: [...isr],
          log: replica.log.slice(0, truncateAt),
          highWatermark: Math.min(truncateAt, replica.highWatermark),
        }),
      )
  }
}

/**
 * Where a new follower truncates: at its own watermark (`toWatermark`), where the leader says its
 * last epoch ends (`askOnce`, KIP-101), or else at the end of the common prefix.
 */
function getTruncationOffset(
  { log, highWatermark }: Replica,
  leader: Replica,
  { truncation }: Rules,
): number {
  if (truncation === 'toWatermark') return highWatermark
  if (truncation !== 'askOnce')
    return log.findLastIndex(({ id }, offset) => leader.log[offset]?.id === id) + 1
  const last = log.at(-1)
  if (last === undefined) return 0
  if (leader.log.at(-1)?.epoch === last.epoch) return leader.log.length
  const laterEpochOffset = leader.log.findIndex(({ epoch }) => epoch > last.epoch)
  return laterEpochOffset < 0 ? highWatermark : laterEpochOffset
}

function isFollowerOf(
  { replicas }: IsrModel,
  follower: string,
  leader: string,
  checksEpoch: boolean,
): boolean {
  return (
    replicas[follower]!.leader === leader &&
    (!checksEpoch || replicas[follower]!.epoch === replicas[leader]!.epoch)
  )
}

function addLeaderSteps(
  model: IsrModel,
  id: string,
  { records, rules }: ModelSettings,
  steps: IsrSteps,
): void {
  const { replicas, written } = model
  const { log, epoch, highWatermark, isr } = replicas[id]!
  if (written < records && log.length < records)
    steps.set(`${id} appends`, () => ({
      ...withReplicaChange(model, id, { log: [...log, { id: written, epoch }] }),
      written: written + 1,
    }))
  if (
    isr.every(
      (other) =>
        isFollowerOf(model, other, id, rules.fencesWatermark) &&
        replicas[other]!.log.length > highWatermark,
    )
  )
    steps.set(`${id} commits`, () =>
      withReplicaChange(model, id, { highWatermark: highWatermark + 1 }),
    )
}

function addReplicationSteps(
  model: IsrModel,
  id: string,
  follower: string,
  rules: Rules,
  steps: IsrSteps,
): void {
  const { log, epoch, highWatermark, isr } = model.replicas[id]!
  const followerLog = model.replicas[follower]!.log
  const isFollowing = isFollowerOf(model, follower, id, rules.fencesFollowers)
  if (isFollowing && followerLog.length < log.length)
    steps.set(`${follower} fetches`, () =>
      withReplicaChange(model, follower, {
        log: [...followerLog, { ...log[followerLog.length]! }],
        highWatermark: Math.min(highWatermark, followerLog.length + 1),
      }),
    )
  // The controller accepts ISR changes only from the current leader.
  if (epoch !== model.decisions.length - 1) return
  const isInIsr = isr.includes(follower)
  const isWatermarkCurrent =
    !rules.joinsFromEpochStart || (log[highWatermark]?.epoch ?? epoch) === epoch
  if (
    isInIsr
      ? !isFollowing || followerLog.length < log.length
      : isFollowing && followerLog.length >= highWatermark && isWatermarkCurrent
  )
    steps.set(`${follower} ${isInIsr ? 'leaves' : 'joins'} the ISR`, () => {
      const next = Object.keys(model.replicas).filter(
        (other) => (other === follower) !== isr.includes(other),
      )
      return { ...withReplicaChange(model, id, { isr: next }), isr: [...next] }
    })
}
