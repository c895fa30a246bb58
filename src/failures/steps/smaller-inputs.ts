// Lists of steps whose plans have fewer operations, faults or nodes, or shorter waits. The plan
// shrinker cannot make these changes, because each shifts the counts and times of all that follows.

import type { FaultModel } from '../../search/fault-model/fault-model.ts'
import { getStartTime, getThinkTime } from '../../search/fault-model/workload-limits.ts'
import { groupBy, sortBy } from '../../simulator/data/collections.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import { isRecovery } from '../../simulator/faults/recovery.ts'
import { restrictFault } from '../../simulator/faults/restriction.ts'
import { getDuration } from '../../simulator/faults/traits.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import {
  describeUnstorablePlan,
  withExactPlans,
} from '../../simulator/simulation/scenario/plan-json.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { isExpectedIn, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { timeOperations } from '../plans/idle-operations.ts'
import { listSimplerOperations, listSimplerTimes } from '../plans/simplifications.ts'
import type { RecordedSteps } from './record-steps.ts'
import type { Step, StepList } from './step.ts'
import { needsCause } from './step.ts'

type Change = Partial<StepList>

/** The most steps of a client that go with one operation, and the most such stretches to try. */
const stretchLengthMax = 4
const stretchesMax = 10

/** Removes an operation alone, or with a stretch of its client's steps near its likely position. */
export function* listOperationRemovals(
  { plan, steps }: StepList,
  client: NodeId,
  index: number,
): Generator<Change> {
  const all = plan.operations[client]!
  const fewer = { ...plan, operations: { ...plan.operations, [client]: all.toSpliced(index, 1) } }
  yield { plan: fewer }
  const own = steps.filter(({ node, kind }) => node === client && kind !== 'boot')
  const share = own.length / all.length
  const stretches = own.flatMap((_, start) =>
    own.slice(start, start + stretchLengthMax).map((_, last) => ({ start, length: last + 1 })),
  )
  const likeliest = sortBy(
    all.length > 1 ? stretches : [],
    ({ start, length }) => Math.abs(start - index * share) + Math.abs(length - share),
  )
  for (const { start, length } of likeliest.slice(0, stretchesMax))
    yield { plan: fewer, steps: removeExchange(steps, own.slice(start, start + length)) }
}

/** Removes steps of a client, and the steps of other nodes that their messages led to. */
function removeExchange(steps: readonly Step[], stretch: readonly Step[]): Step[] {
  const removed = new Set(stretch.map(({ id }) => id))
  for (const step of steps)
    if (needsCause(step) && step.node !== stretch[0]!.node && removed.has(step.cause))
      removed.add(step.id)
  return steps.filter(({ id }) => !removed.has(id))
}

/** Shortens the pause before an operation, during which other nodes take steps. */
export function* listShorterPauses(
  { plan }: StepList,
  client: NodeId,
  index: number,
  faultModel: FaultModel,
): Generator<Change> {
  const all = plan.operations[client]!
  for (const variant of listSimplerOperations(all[index]))
    if (
      getThinkTime(variant)! < getThinkTime(all[index])! &&
      faultModel.workload.allowsOperation(client, variant)
    )
      yield {
        plan: { ...plan, operations: { ...plan.operations, [client]: all.with(index, variant) } },
      }
}

/** Moves all operations of a client earlier, if its workload draws their start times. */
export function listEarlierStarts({ workload }: FaultModel, plan: Plan, client: NodeId): Plan[] {
  const all = plan.operations[client]!
  const starts = all.flatMap((operation) => getStartTime(operation) ?? [])
  if (starts.length === 0 || starts.length < all.length) return []
  const first = Math.min(...starts)
  const earliest = workload.getStartTimeMin(client)
  return listSimplerTimes(first)
    .filter((time) => time >= earliest && time < first)
    .map((time) => {
      const moved = all.map((each, index) => ({
        ...Object(each),
        at: starts[index]! - first + time,
      }))
      return { ...plan, operations: { ...plan.operations, [client]: moved } }
    })
}

/** Lets a client wait until one of its retries of an operation, the latest first, and only then begin. */
export function listLaterStarts(
  { plan, steps, run }: RecordedSteps,
  client: NodeId,
  index: number,
): Plan[] {
  const all = plan.operations[client]!
  const timed = timeOperations(all, client, run.history)?.[index]
  if (timed === undefined) return []
  const { operation, start, end } = timed
  const begunAt = start + getThinkTime(operation)!
  return steps
    .filter(
      ({ kind, node, at }) => kind === 'timeout' && node === client && at > begunAt && at < end,
    )
    .reverse()
    .map(({ at }) => {
      const later = all.with(index, { ...operation, after: at - start })
      const unsent = run.sent!.filter(
        (sent) => [sent.from, sent.to].includes(client) && sent.at >= begunAt && sent.at < at,
      )
      const network = { ...plan.network!, pins: renumberPins(plan.network!.pins, unsent) }
      return { ...plan, operations: { ...plan.operations, [client]: later }, network }
    })
}

/** A pin counts the messages of its link, so its number falls by the earlier ones that are not sent. */
function renumberPins(pins: readonly Pin[], unsent: readonly Pin[]): Pin[] {
  return pins.flatMap((pin) => {
    const onLink = unsent.filter(({ from, to }) => from === pin.from && to === pin.to)
    if (onLink.some(({ nth }) => nth === pin.nth)) return []
    return { ...pin, nth: pin.nth - onLink.filter(({ nth }) => nth < pin.nth).length }
  })
}

/** Removes a fault. The steps of its node's later incarnations then need stand-ins. */
export function* listFaultRemovals({ plan }: StepList, index: number): Generator<Change> {
  if (!isRecovery(plan.faults[index]!.fault))
    yield { plan: { ...plan, faults: plan.faults.toSpliced(index, 1) } }
}

export function* listShorterFaults(
  { plan }: StepList,
  index: number,
  faultModel: FaultModel,
): Generator<Change> {
  const { at, fault } = plan.faults[index]!
  const duration = getDuration(fault) ?? 0
  for (const lasts of listSimplerTimes(duration)) {
    const variant = { at, fault: { ...fault, lasts } }
    if (lasts > 0 && lasts < duration && faultModel.allowsFaultChange(plan.faults, index, variant))
      yield { plan: { ...plan, faults: plan.faults.with(index, variant) } }
  }
}

/**
 * Lists the same steps for each smaller value in the scenario's `swarm` that has fewer nodes, the
 * smallest first. The nodes with the fewest steps go, and the others take over their names.
 */
export function* listSmallerSizes(
  declared: Scenario,
  property: string,
  list: StepList,
): Generator<StepList> {
  const { plan } = list
  const { nodes } = selectVariant(declared, plan)
  // One size may count several kinds, such as servers with a client each.
  const kinds = [...groupBy(Object.keys(nodes), (id) => nodes[id]!.kind).values()]
  const countSteps = (id: NodeId) => list.steps.filter(({ node }) => node === id).length
  for (const [name, value] of Object.entries(plan.parameters ?? {})) {
    const sizes = (declared.swarm?.[name] ?? []).filter((size) => typeof size === 'number')
    for (const size of sortBy(new Set(sizes), (each) => each)) {
      if (typeof value !== 'number' || size >= value) break
      const smaller = { ...plan, parameters: { ...plan.parameters, [name]: size } }
      const remaining = selectVariant(declared, smaller).nodes
      const missing = Object.keys(nodes).filter((id) => !(id in remaining))
      if (missing.length === 0) continue
      if (isExpectedIn(declared, smaller, property) !== isExpectedIn(declared, plan, property))
        continue
      const idlest = kinds.flatMap((peers) => {
        const { length } = peers.filter((id) => missing.includes(id))
        return sortBy(peers.toReversed(), countSteps).slice(0, length)
      })
      const isSame = idlest.every((id) => missing.includes(id))
      for (const removed of isSame ? [missing] : [idlest, missing]) {
        const renamed = removeNodes({ ...list, plan: smaller }, kinds, removed)
        if (renamed !== null) yield renamed
      }
    }
  }
}

/** Returns `null` if a remaining operation or fault names a removed node, or cannot be copied. */
function removeNodes(
  { plan, steps, losses }: StepList,
  kinds: readonly (readonly NodeId[])[],
  removed: readonly NodeId[],
): StepList | null {
  if (describeUnstorablePlan(plan) !== null) return null
  const { timers: _timers, draws: _draws, nodes, omittedNodes, ...rest } = plan
  const stays = (id: NodeId) => !removed.includes(id)
  const json = serialize(
    {
      plan: {
        ...rest,
        ...(nodes && { nodes: nodes.filter(stays) }),
        ...(omittedNodes && { omittedNodes: omittedNodes.filter(stays) }),
        faults: plan.faults.flatMap(({ at, fault }) => {
          // A smaller ring would cut other links, so it gives way to losses.
          const restricted = restrictFault(fault, new Set(removed), 'drop')
          return restricted === null ? [] : { at, fault: restricted }
        }),
        operations: Object.fromEntries(Object.entries(plan.operations).filter(([id]) => stays(id))),
        network: { ...plan.network, pins: [] },
      },
      steps: steps.filter(({ node, from }) => stays(node) && stays(from)),
      losses: losses.filter(({ node, from }) => stays(node) && stays(from)),
    },
    withExactPlans,
  )
  // Operations may hold the ids of nodes anywhere, so whole strings are replaced in the JSON.
  const quote = (id: NodeId) => JSON.stringify(id)
  if (removed.some((id) => json.includes(quote(id)))) return null
  const names = new Map(
    kinds.flatMap((peers) =>
      peers.filter(stays).map((id, index) => [quote(id), quote(peers[index]!)] as const),
    ),
  )
  return deserialize(
    json.replace(/"(?:[^"\\]|\\.)*"/g, (text) => names.get(text) ?? text),
  ) as StepList
}
