import { defineNode, seconds } from 'lightcone'
import {
  type Container,
  type Instruction,
  type Program,
  type Protocol,
  values,
} from './protocol.ts'
import { renderLayout } from './render.ts'

/**
 * The unit of time. It is so long that two events practically never fall within the microsecond
 * that a durable write takes, which would change their order.
 */
export const tick = seconds(1_000)

/** A handler call. */
export interface Call {
  readonly at: number
  readonly input: string
  /** The state after the call. */
  readonly state: string
  /** The persistent fields before the call, if it is a boot. */
  readonly recovered: string | null
  /** The persistent fields after the call, if the node can crash. */
  readonly stored: string | null
}

export interface Options {
  readonly program: Program
  readonly protocol: Protocol
  /** Where calls are logged, by node. */
  readonly log: Record<string, Call[]> | null
}

const createContainer: Record<Container, () => object> = {
  record: () => ({ record: {} }),
  nested: () => ({ nested: { levels: [{ record: {} }] } }),
  map: () => ({ map: new Map() }),
  set: () => ({ set: new Set() }),
  // Two fields, which `share` makes one object.
  pair: () => ({ left: {}, right: {} }),
  bytes: () => ({ bytes: new Uint8Array(2) }),
  value: () => ({ value: null }),
}

const instructions = ({ programs }: Protocol) =>
  programs.flatMap((program) => Object.values(program).flat())

const listFields = (container: Container) =>
  container === 'pair' ? ['left', 'right'] : [container]

const usedContainers = new WeakMap<Protocol, Container[]>()

/**
 * A state has only the containers that its protocol uses, so that a failure points to the relevant
 * one.
 */
export function createState(protocol: Protocol) {
  if (!usedContainers.has(protocol)) {
    const used = instructions(protocol).map(
      (step) => step.into ?? step.from ?? step.at ?? step.field ?? 'value',
    )
    usedContainers.set(protocol, [...new Set([...used, ...protocol.persistent])])
  }
  const state = {
    fuel: protocol.fuel,
    sentToSelf: 0,
    lastFromSelf: 0,
    selfOrder: 'kept',
    received: 0,
    seen: '',
  }
  return Object.assign(
    state,
    ...usedContainers.get(protocol)!.map((container) => createContainer[container]()),
  )
}

const listPersistent = ({ persistent }: Protocol) => [
  'fuel',
  'sentToSelf',
  'lastFromSelf',
  'selfOrder',
  ...persistent.flatMap(listFields),
]

export const renderStored = (protocol: Protocol, state): string =>
  renderLayout(listPersistent(protocol).map((field) => state[field]))

/** The record that `put` and `remove` write to, in the containers that have one. */
const findRecord = (state, container: Container) =>
  container === 'nested'
    ? state.nested.levels[0].record
    : container === 'pair'
      ? state.left
      : state.record

function put(state, container: Container, key: string, value: unknown): void {
  if (container === 'value') state.value = value
  else if (container === 'map') state.map.set(key, value)
  else if (container === 'set') state.set.add(key)
  else if (container === 'bytes') state.bytes[key === 'x' ? 0 : 1] = 255
  else findRecord(state, container)[key] = value
}

function remove(state, container: Container, key: string): void {
  if (container === 'value') state.value = undefined
  else if (container === 'map' || container === 'set') state[container].delete(key)
  else if (container === 'bytes') state.bytes.reverse()
  else delete findRecord(state, container)[key]
}

function readFirst(state, container: Container): string {
  if (container === 'value' || container === 'bytes') return renderLayout(state[container])
  if (container === 'map' || container === 'set') return state[container].keys().next().value ?? ''
  // `right` has keys only if it is, or was, the same object as `left`.
  return Object.keys(container === 'pair' ? state.right : findRecord(state, container))[0] ?? ''
}

function send(
  state,
  { to, type, value }: Extract<Instruction, { op: 'send' }>,
  sender: string,
  ctx,
): void {
  const payload = value === 'value field' ? structuredClone(state.value) : values[value]()
  const recipient = to === 'sender' ? sender : to === 'self' ? ctx.self : null
  if (recipient === null) ctx.broadcast({ type, payload })
  else if (recipient !== ctx.self) ctx.send(recipient, { type, payload })
  // `a` always has a handler, so that no number is skipped.
  else ctx.send(recipient, { type: 'a', payload, number: ++state.sentToSelf })
}

function execute(steps: readonly Instruction[], state, message, ctx): void {
  const sender = message === null ? ctx.self : ctx.from
  for (const step of steps)
    switch (step.op) {
      case 'put': {
        const value =
          step.value === 'payload' ? structuredClone(message?.payload) : values[step.value]()
        put(state, step.into, step.key === 'sender' ? sender : step.key, value)
        break
      }
      case 'remove':
        remove(state, step.from, step.key)
        break
      case 'look':
        // The count keeps an early read from looking like a late one that saw another layout.
        state.seen = `${readFirst(state, step.at)} after ${state.received}`
        break
      case 'clone': {
        const [field] = listFields(step.field)
        state[field] = structuredClone(state[field])
        break
      }
      case 'share':
        if ('left' in state) state.right = state.left
        break
      case 'send':
      case 'setTimer':
        if (state.fuel === 0) break
        state.fuel--
        if (step.op === 'send') send(state, step, sender, ctx)
        else ctx.after([tick / 10, 2 * tick], 'timer')
        break
      case 'cancelTimer':
        ctx.cancel('timer')
        break
      case 'stopIfSeen':
        if (state.seen !== '') return
        break
    }
}

/** Messages from a node to itself are numbered, so that it notices a gap or a repetition. */
function checkSelfOrder(state, number: number): void {
  if (number <= state.lastFromSelf) state.selfOrder = 'repeated or reordered'
  else if (number > state.lastFromSelf + 1 && state.selfOrder === 'kept') state.selfOrder = 'lost'
  state.lastFromSelf = number
}

function handle(name: keyof Program, state, message, ctx): void {
  const { program, protocol, log } = ctx.options as Options
  const recovered = log !== null && name === 'boot' ? renderStored(protocol, state) : null
  if (message !== null && program[name].length > 0) state.received = Math.min(2, state.received + 1)
  if (message?.number !== undefined) checkSelfOrder(state, message.number)
  execute(program[name], state, message, ctx)
  log?.[ctx.self].push({
    at: ctx.now,
    input: message === null ? name : `${renderLayout(message)} from ${ctx.from}`,
    state: renderLayout(state),
    recovered,
    stored: protocol.faults.length > 0 ? renderStored(protocol, state) : null,
  })
}

const commonDefinition = {
  initial: ({ protocol }: Options) => createState(protocol),
  persistent: ({ protocol }: Options) => listPersistent(protocol),
  boot: (state, ctx) => handle('boot', state, null, ctx),
  timeout: { timer: (state, ctx) => handle('timer', state, null, ctx) },
}
const a = (state, message, ctx) => handle('a', state, message, ctx)
const b = (state, message, ctx) => handle('b', state, message, ctx)

export const interpreter = defineNode('interpreter', { ...commonDefinition, on: { a, b } })

/** For programs with nothing to do on `b`: the reduction `unheard` applies to these. */
const interpreterWithoutB = defineNode('interpreter', { ...commonDefinition, on: { a } })

export const nodeName = (index: number): string => `n${index + 1}`

export function createNodes(protocol: Protocol, log: Options['log']) {
  const specs = protocol.programs.map((program) =>
    (program.b.length === 0 ? interpreterWithoutB : interpreter)({ program, protocol, log }),
  )
  const names = Array.from({ length: protocol.nodes }, (_, index) => nodeName(index))
  return Object.fromEntries(
    names.map((name, index) => [name, specs[Math.min(index, specs.length - 1)]]),
  )
}
