// Turns a user's action on a running cluster into edits of its plan. An edit made at time t takes
// effect at t + 1 µs, and leaves the run up to t unchanged.

import { describeFault } from '../../simulator/faults/describe.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type Micros, seconds } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { TimerPin } from '../../simulator/simulation/scenario/timer-pins.ts'
import {
  formatPinKey,
  type Pin,
  toPin,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import type { LiveFlight, LiveRun } from './live-run.ts'

/** Appends an operation to a client's workload. Its field `after` or `at` is set to start it now. */
interface Request {
  readonly type: 'request'
  readonly node: NodeId
  readonly operation: Readonly<Record<string, unknown>>
  /** Its text in the list of actions. By default, the operation is quoted. */
  readonly label?: string
}

/** Applies to the messages in flight that match all of the given fields. */
interface MessageAction extends Partial<Pick<Pin, 'from' | 'to' | 'nth'>> {
  readonly type: 'drop' | 'postpone' | 'duplicate'
  readonly copy?: number
  /** How much later it, or its duplicate, arrives, in µs. */
  readonly by?: Micros
}

export type Action =
  | Fault
  | Request
  | MessageAction
  | { readonly type: 'fire'; readonly node: NodeId; readonly timer: string; readonly key?: string }
  /** Heals the links of a node, or only those with `peer`. */
  | { readonly type: 'reconnect'; readonly node: NodeId; readonly peer?: NodeId }
  /** Replaces all cuts with a partition into these sides. */
  | { readonly type: 'split'; readonly sides: readonly (readonly NodeId[])[] }

/** An addition to a plan, as plain data. */
export interface Edit {
  readonly at: Micros
  readonly label: string
  readonly faults?: readonly Fault[]
  readonly timer?: TimerPin
  readonly pin?: Pin
  readonly request?: Pick<Request, 'node' | 'operation'>
}

export function applyEdit(plan: Plan, { at, faults = [], timer, pin, request }: Edit): Plan {
  return {
    ...plan,
    faults: [...plan.faults, ...faults.map((fault) => ({ at: at + 1, fault }))].sort(
      (a, b) => a.at - b.at,
    ),
    ...(timer && { timers: [...(plan.timers ?? []), timer] }),
    ...(pin && addPin(plan, pin)),
    ...(request && {
      operations: {
        ...plan.operations,
        [request.node]: [...(plan.operations[request.node] ?? []), request.operation],
      },
    }),
  }
}

/** A plan with a pinned network has its pins there. */
function addPin({ network, pins = [] }: Plan, pin: Pin): Partial<Plan> {
  const others = (network?.pins ?? pins).filter(
    (other) => formatPinKey(other) !== formatPinKey(pin),
  )
  return network ? { network: { ...network, pins: [...others, pin] } } : { pins: [...others, pin] }
}

/**
 * @param rerun Runs the plan with one more edit, up to the current time.
 * @throws UsageError if the timer or message does not exist.
 */
export function createEdits(action: Action, run: LiveRun, rerun: (edit: Edit) => LiveRun): Edit[] {
  const at = run.simulation.now
  if (action.type === 'request') return [createRequest(action, at, rerun)]
  if (action.type === 'reconnect') {
    const { node, peer } = action
    // No fault heals a single link, so all are healed and the others are cut again.
    const cuts = run
      .listCutLinks()
      .filter((link) => !link.includes(node) || (peer !== undefined && !link.includes(peer)))
      .map(
        ([from, to]): Fault => ({
          type: 'partition',
          cut: { shape: 'oneWay', from: [from], to: [to] },
        }),
      )
    const label = `reconnect ${node}${peer ? ` and ${peer}` : ''}`
    return [{ at, label, faults: [{ type: 'heal' }, ...cuts] }]
  }
  if (action.type === 'split') {
    const fault: Fault = { type: 'partition', cut: { shape: 'groups', groups: action.sides } }
    const heals: Fault[] = run.listCutLinks().length > 0 ? [{ type: 'heal' }] : []
    return [{ at, label: describeFault(fault), faults: [...heals, fault] }]
  }
  if (action.type === 'fire') {
    const found = run
      .listTimers(action.node)
      .find(({ timer, key }) => timer === action.timer && (action.key ?? key) === key)
    if (!found) throw new UsageError(`${action.node} has no timer '${action.timer}' set now.`)
    const { left, ...pin } = found
    const timer = { ...pin, after: Math.max(0, pin.after - left + 1) }
    return [{ at, label: `fire ${pin.timer} at ${pin.node}`, timer }]
  }
  if (!isMessageAction(action)) return [{ at, label: describeFault(action), faults: [action] }]
  const flights = run.listFlights().filter((flight) => matches(action, flight))
  if (flights.length === 0) throw new UsageError('No such message is in flight now.')
  return flights.map(({ sent, copy }) => {
    const delay = sent.arrivals[copy]!
    const later = delay + (action.by ?? run.latency)
    const copies = { drop: [], postpone: [later], duplicate: [delay, later] }[action.type]
    const verb = action.type === 'postpone' ? 'delay' : action.type
    const pin = { ...toPin(sent), arrivals: sent.arrivals.toSpliced(copy, 1, ...copies) }
    return { at, label: `${verb} ${sent.message.type} ${sent.from} → ${sent.to}`, pin }
  })
}

function isMessageAction(action: Action): action is MessageAction {
  return action.type === 'drop' || action.type === 'postpone' || action.type === 'duplicate'
}

function matches(action: MessageAction, { sent, copy, status }: LiveFlight): boolean {
  const isSameMessage = (['from', 'to', 'nth'] as const).every(
    (field) => (action[field] ?? sent[field]) === sent[field],
  )
  return status === 'flying' && isSameMessage && (action.copy ?? copy) === copy
}

function createRequest(request: Request, at: Micros, rerun: (edit: Edit) => LiveRun) {
  const { node, operation } = request
  const { after: _after, at: _at, ...fields } = operation
  const label =
    request.label ?? `${node} requests ${shortJson(fields.input ?? fields.request ?? fields, 60)}`
  const create = (timing: object): Edit => ({
    at,
    label,
    request: { node, operation: { ...operation, ...timing } },
  })
  if ('at' in operation) return create({ at: at + 1 })
  // `after` counts from the end of the client's previous operation. A trial with a long wait shows
  // when that was. A client that is still busy does not begin the wait.
  const after = at + seconds(1)
  const wait = rerun(create({ after }))
    .listTimers(node)
    .find((timer) => timer.after === after)
  return create({ after: wait ? after - wait.left + 1 : 0 })
}
