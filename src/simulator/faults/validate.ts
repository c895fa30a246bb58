import { UsageError } from '../kernel/errors.ts'
import { checkLink } from '../network/link.ts'
import { listNamedNodes, type PartitionShape } from '../network/partition.ts'
import type { Location } from '../network/topology.ts'
import { checkDrift } from '../node/instance/clock.ts'
import { databaseFaultKinds, runtimeFaultKinds } from '../node/runtime-fault-kinds.ts'
import * as is from '../options/checks.ts'
import { formatValue, invalid, locate } from '../options/messages.ts'
import { diskFaultKinds } from '../storage/disk.ts'
import { tearPoints } from '../storage/torn-write.ts'
import { holdsBody, isAtDiskChange, isFaultAction } from './call-fault.ts'
import { getRuntimeKind, type RuntimeFault } from './early-timers.ts'
import {
  type CallFault,
  type Disconnect,
  extraArguments,
  type Fault,
  isPermanent,
  type Place,
} from './fault.ts'
import { getActionTraits } from './message-actions.ts'
import { deployFields, disconnectFields } from './operational-faults.ts'
import { defaultLocation, getKindAndName } from './outage.ts'

/** Accepts any tag (`type` or `shape`), because the tag has already selected the validator. */
const type = is.anything
/** Nodes are checked against the scenario afterwards, in `checkNodeNames`. */
const node = is.name()
const nodeList = is.satisfying<unknown>("a list of nodes, such as ['n1', 'n2']", Array.isArray)
const nodeGroups = is.satisfying<unknown>(
  "lists of nodes, such as [['n1'], ['n2', 'n3']]",
  (value) => Array.isArray(value) && value.every(Array.isArray),
)
const nodeSet = is.names()
const lasts = is.time({ min: 0 })
const permanent = is.boolean()
const index = is.integer({ min: 0 })
const isNumber = (value: unknown) => typeof value === 'number'

const checkPartitionShape = is.variants<PartitionShape, 'shape'>('shape', {
  groups: is.options({ shape: type, groups: nodeGroups }, ['groups']),
  oneWay: is.options({ shape: type, from: nodeList, to: nodeList }, ['from', 'to']),
  bridge: is.options({ shape: type, bridge: node, sides: nodeGroups }, ['bridge', 'sides']),
  ring: is.options({ shape: type, ring: nodeList }, ['ring']),
  isolate: is.options({ shape: type, node }, ['node']),
})

const alteredFields = is.satisfying<unknown>(
  'fields of a message other than its type (forge one instead), such as { amount: 1000 }',
  (value) => is.isObject(value) && !('type' in value) && Object.keys(value).length > 0,
)
const forgedMessage = is.satisfying<unknown>(
  "a message with a type, such as { type: 'transfer', amount: 1000 }",
  (value) => is.isObject(value) && typeof value.type === 'string',
)
const outage = is.oneOf(['crash', 'wipe', 'pause', 'isolate'])
const place = is.options({ machine: is.name(), rack: is.name(), site: is.name() })
const checkRuntimeFault = is.options(
  { type, node, fault: is.oneOf(runtimeFaultKinds), version: is.oneOf([2]), lasts },
  ['node', 'fault'],
)

/** The fields of each type of fault, and which of them are required. */
const faultChecks: Readonly<Record<Fault['type'], is.Check<unknown>>> = {
  crash: is.options({ type, node, lasts, permanent, losesUnsynced: is.boolean() }, ['node']),
  kill: is.options({ type, node, lasts }, ['node']),
  deploy: is.options({ type, node, ...deployFields }, ['node']),
  disconnect: is.options({ type, from: node, to: node, ...disconnectFields }, [
    'how',
    'from',
    'to',
  ]),
  database: is.options({ type, node, fault: is.oneOf(databaseFaultKinds), lasts }, [
    'node',
    'fault',
  ]),
  restart: is.options({ type, node }, ['node']),
  add: is.options({ type, node }, ['node']),
  remove: is.options({ type, node, keepsDisk: is.boolean() }, ['node']),
  pause: is.options({ type, node, lasts, timersFirst: is.boolean() }, ['node']),
  resume: is.options({ type, node }, ['node']),
  slow: is.options({ type, node, factor: is.number(), lasts }, ['node', 'factor']),
  wipe: is.options({ type, node, lasts }, ['node']),
  upgrade: is.options({ type, node, to: is.string(), lasts }, ['node', 'to']),
  partition: is.options({ type, cut: checkPartitionShape, lasts, permanent }, ['cut']),
  clog: is.options({ type, from: nodeSet, to: nodeSet, lasts }, ['from', 'to']),
  degrade: is.options({ type, from: nodeSet, to: nodeSet, change: checkLink, lasts }, ['change']),
  delay: is.options(
    {
      type,
      message: is.name(),
      from: nodeSet,
      to: nodeSet,
      where: is.either(isNumber, index, is.callback()),
      count: is.integer(),
      duplicate: is.boolean(),
      by: is.time(),
      lasts,
    },
    ['by'],
  ),
  heal: is.options({ type }),
  clockJump: is.options({ type, node, by: is.signedInteger() }, ['node', 'by']),
  clockDrift: is.options({ type, node, drift: checkDrift, lasts }, ['node', 'drift']),
  writeBack: is.options({ type, node, file: is.name() }, ['node', 'file']),
  disk: is.options({ type, node, fault: is.oneOf(diskFaultKinds), lasts }, ['node', 'fault']),
  runtime: (fault, where) =>
    checkRuntimeFault(
      { ...(fault as RuntimeFault), fault: getRuntimeKind(fault as RuntimeFault) },
      where,
    ),
  outage: is.options({ type, fault: outage, place, lasts }, ['fault', 'place']),
  replay: is.options({ type, from: node, to: node, back: index }),
  alter: is.options(
    { type, from: node, to: node, change: is.either(isNumber, index, alteredFields) },
    ['change'],
  ),
  forge: is.options(
    { type, from: node, to: node, message: is.either(isNumber, index, forgedMessage) },
    ['message'],
  ),
  call: is.options(
    {
      type,
      from: node,
      to: node,
      name: is.name(),
      nth: is.integer(),
      phase: is.oneOf(['request', 'reply']),
      after: is.time({ min: 0 }),
      before: is.boolean(),
      tears: is.oneOf(tearPoints),
      action: is.satisfying("a fault, or an action such as { type: 'drop' }", is.isObject),
    },
    ['from', 'to', 'name', 'nth', 'phase', 'action'],
  ),
}

const checkType = is.oneOf(Object.keys(faultChecks))

/**
 * Validates a fault, which may come from hand-written JSON, against its scenario.
 * @param locations the location of each of the scenario's nodes
 * @throws UsageError that says what is wrong with the fault; `where` names it in the message.
 */
export function validateFault(
  fault: Fault,
  nodes: readonly string[],
  versions: readonly string[],
  where: string,
  locations: () => readonly Location[] = () => nodes.map(defaultLocation),
): void {
  try {
    checkType(fault?.type, 'the type of a fault')
    faultChecks[fault.type](fault, fault.type)
    checkNodeNames(fault, nodes)
    is.ensure(
      !(isPermanent(fault) && 'lasts' in fault),
      'A permanent fault cannot have a duration.',
    )
    if (fault.type === 'disconnect') checkDisconnect(fault)
    if (fault.type === 'upgrade') checkVersion(fault.to, versions)
    if (fault.type === 'outage') checkFailureDomain(fault.place, locations())
    if (fault.type === 'call') checkCallAction(fault)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    throw new UsageError(`${error.message} This is about ${where}.`, { code: error.code })
  }
  if (fault.type === 'call' && isFaultAction(fault.action))
    validateFault(fault.action, nodes, versions, `the action of ${where}`, locations)
}

function checkCallAction(fault: CallFault): void {
  const { from, to, phase, action, after, before, tears } = fault
  const sender = phase === 'request' ? from : to
  const stopsSender = (action.type === 'kill' || action.type === 'crash') && action.node === sender
  is.ensure(
    !(before || tears) || (stopsSender && after === undefined),
    `call.${before ? 'before' : 'tears'} needs a kill or crash of the node that sends the request or reply, and no call.after.`,
  )
  is.ensure(
    !tears || (!before && isAtDiskChange(fault) && /^disk write\b/.test(fault.name)),
    'call.tears needs a disk write, and no call.before, as in: crash api, in the middle of `disk write log` #1 on api.',
  )
  is.ensure(
    !before || from !== to || isAtDiskChange(fault),
    "On a node's own calls, call.before needs a disk change, such as `disk write state.json` #1 on api.",
  )
  is.ensure(
    !isAtDiskChange(fault) || ((before === true || tears !== undefined) && phase === 'request'),
    'A disk change allows only a kill or crash before it, as in: kill api, right before `disk write state.json` #1 on api.',
  )
  is.ensure(action.type !== 'call', 'The action at a call cannot wait for another call.')
  is.ensure(
    action.type !== 'disk-error' || (from === to && phase === 'request'),
    "A disk error needs the request of a program's own call, such as `fs.write` #1 on api.",
  )
  is.ensure(!holdsBody(fault) || phase === 'request', 'Only the body of a request can be held.')
  if (isFaultAction(action)) return
  getActionTraits(action).check(action, 'call.action')
  is.ensure(after === undefined, `'${action.type}' acts on the message at once. Remove call.after.`)
}

function checkNodeNames(fault: Fault, nodes: readonly string[]): void {
  const checkNode = (name: unknown, field: string) => {
    if (!nodes.includes(name as string)) is.node(nodes)(name, locate(fault.type, field))
  }
  if ('node' in fault) checkNode(fault.node, 'node')
  else if (fault.type === 'partition')
    for (const name of listNamedNodes(fault.cut)) checkNode(name, 'cut')
  else {
    // A forged message with explicit contents needs both a sender and a receiver.
    const needsEndpoints = fault.type === 'forge' && !isNumber(fault.message)
    for (const endpoint of ['from', 'to'] as const) {
      const names = (fault as { readonly from?: unknown; readonly to?: unknown })[endpoint]
      if (names === undefined && !needsEndpoints) continue
      for (const name of Array.isArray(names) ? names : [names]) checkNode(name, endpoint)
    }
  }
}

function checkDisconnect({ how, from, to, lasts }: Disconnect): void {
  is.ensure(from !== to, `Expected disconnect to name two nodes, got '${from}' twice.`)
  is.ensure(
    how === 'silence' || lasts === undefined,
    `A connection does not come back after a ${how}. Remove lasts, or use how: 'silence'.`,
  )
}

function checkVersion(version: string, versions: readonly string[]): void {
  if (versions.length === 0)
    throw invalid(
      `Expected the scenario to have versions: { ${formatValue(version)}: … } for upgrade.to to name, got none.`,
    )
  is.oneOf(versions)(version, 'upgrade.to')
}

function checkFailureDomain(place: Place, locations: readonly Location[]): void {
  if (Object.keys(place).length !== 1)
    throw invalid(
      `Expected outage.place to be one place, such as { rack: 'r1' }, got ${formatValue(place)}.`,
    )
  const [field, name] = getKindAndName(place)
  const names = [...new Set(locations.flatMap((location) => location[field] ?? []))]
  if (names.length === 0)
    throw invalid(
      `Expected a machine of the scenario to have a ${field}, such as machines: { m1: { nodes: ['n1'], ${field}: ${formatValue(name)} } }, got none that does.`,
    )
  is.oneOf(names)(name, `the ${field} of an outage`)
}

/** A second node, as in `restart('n1', 'n2')`, is not refused: a spread row may supply it. */
export function listFaultWarnings(fault: Fault, nodes: object): string[] {
  const extra = extraArguments.get(fault) as string
  return Object.keys(nodes).includes(extra)
    ? [`'${fault.type}' ignores its second node, ${extra}. Write one fault for each.`]
    : []
}
