import {
  agreement,
  always,
  alwaysStep,
  alwaysWithMemory,
  at,
  crash,
  eventually,
  eventuallyAlways,
  isolate,
  pause,
  percent,
  scenario,
  uniform,
  wipe,
} from 'lightcone'
import { createNodes, interpreter, nodeName, type Options, tick } from './interpreter.ts'
import { buckets, type Goal, type Protocol } from './protocol.ts'
import { renderContents, renderLayout } from './render.ts'

/** Later than every fault ends. */
const healAt = 10 * tick

/** Later than every execution ends. */
const until = 100 * tick

/**
 * The faults in µs. Each is shifted a little, so that none starts or ends together with another.
 */
export const scheduleFaults = ({ faults }: Protocol) =>
  faults.map(({ type, node, at: start, lasts }, index) => ({
    type,
    node: nodeName(node),
    at: (start * tick) / 2 + 1_000 * index,
    lasts: (lasts * tick) / 2 + 10_000 * (index + 1),
  }))

/** Builds the scenario of a protocol, with `overrides` such as its properties. */
export function createScenario(protocol: Protocol, overrides: object, log: Options['log'] = null) {
  const { bounds, network } = protocol
  return scenario({
    title: 'A random protocol',
    nodes: createNodes(protocol, log),
    network: {
      latency: uniform(tick / 100, tick),
      order: network === 'ordered' ? 'fifo' : 'free',
      loss: percent(bounds.drops * 25),
      duplication: percent(bounds.duplicates * 25),
    },
    faults: scheduleFaults(protocol).map((fault) =>
      at(fault.at, { crash, pause, wipe, isolate }[fault.type](fault.node, { lasts: fault.lasts })),
    ),
    ...(protocol.heals && { healAt }),
    until,
    ...overrides,
  })
}

const readers = { seen: ({ seen }) => seen, contents: renderContents, layout: renderLayout }

function findBucket(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index++)
    hash = (hash * 31 + text.charCodeAt(index)) % 65_521
  return hash % buckets
}

const isAllowed = (forbids: Goal['forbids'], text: string, last: string) =>
  forbids === 'the end of the run' ? text !== last : findBucket(text) !== forbids

/** Returns a predicate that is false for the states of all nodes that a goal forbids. */
export function createPredicate(
  { reads, isAsymmetric, forbids }: Goal,
  finalStates: readonly unknown[],
) {
  const read = readers[reads]
  const readAll = (states) => (isAsymmetric ? states.map(read) : states.map(read).sort()).join(' ')
  const last = readAll(finalStates)
  return (states: readonly unknown[]) => isAllowed(forbids, readAll(states), last)
}

/** Builds the property `goal` of a protocol. `finalStates` are the states at the end of its run. */
export function createGoal(goal: Goal, finalStates: readonly unknown[]) {
  const { type, reads, isAsymmetric, forbids } = goal
  const read = readers[reads]
  const lastOfFirst = read(finalStates[0])
  const isSkipped = ({ id }) => isAsymmetric && id !== nodeName(0)
  if (type === 'alwaysStep')
    return alwaysStep(
      'goal',
      interpreter,
      read,
      (before, after, node) =>
        isSkipped(node) || before === after || isAllowed(forbids, after, lastOfFirst),
    )
  if (type === 'alwaysWithMemory')
    return alwaysWithMemory(
      'goal',
      interpreter,
      () => ({ hasLooked: false }),
      (memory, state, node) => {
        memory.hasLooked ||= state.seen !== ''
        return isSkipped(node) || !memory.hasLooked || isAllowed(forbids, read(state), lastOfFirst)
      },
    )
  return { always, eventually, eventuallyAlways }[type](
    'goal',
    interpreter,
    createPredicate(goal, finalStates),
  )
}

/** Holds in every execution without a wipe. A node that is down loses its own messages too. */
export const selfMessagesAreReliable = (mayCrash: boolean) =>
  always('self-messages', interpreter, (states) =>
    states.every(({ selfOrder }) => selfOrder === 'kept' || (selfOrder === 'lost' && mayCrash)),
  )

/** A built-in property that compares values, and the same property with the tests' own equality. */
export const agreementTwice = [
  agreement(interpreter, ({ value }) => value),
  alwaysWithMemory(
    'agreement by contents',
    interpreter,
    () => ({ first: '' }),
    (memory, { value }) => {
      if (value === null || value === undefined) return true
      memory.first ||= renderContents(value)
      return memory.first === renderContents(value)
    },
  ),
]
