/**
 * Random protocols, as plain data that fast-check can shrink and print. A node's handlers are
 * short programs over a state that holds every kind of data; `interpreter.ts` runs them.
 *
 * Each protocol first draws a few containers and values, and its instructions use only those, as
 * in swarm testing. Otherwise two instructions would rarely meet in one field.
 */
import * as fc from 'fast-check'

/** The values that handlers store and send, by name. */
export const values = {
  zero: () => 0,
  one: () => 1,
  null: () => null,
  undefined: () => undefined,
  nan: () => Number.NaN,
  infinity: () => Number.POSITIVE_INFINITY,
  minusInfinity: () => Number.NEGATIVE_INFINITY,
  bigint: () => 1n,
  text: () => '1',
  xy: () => ({ x: 1, y: 2 }),
  yx: () => ({ y: 2, x: 1 }),
  empty: () => ({}),
  absent: () => ({ x: undefined }),
  list: () => [1, [Number.NaN, undefined]],
  set: () => new Set([1, 2]),
  reversedSet: () => new Set([2, 1]),
  map: () => new Map([[1n, { x: 1 }]]),
  bytes: () => Uint8Array.of(1, 2),
  floats: () => Float64Array.of(1, 2),
  shared: () => Array(2).fill({ x: 1 }),
  unshared: () => [{ x: 1 }, { x: 1 }],
}

export const containers = ['record', 'nested', 'map', 'set', 'pair', 'bytes', 'value'] as const

export type Value = keyof typeof values
export type Container = (typeof containers)[number]

export type Instruction =
  /** Writes a constant, or the payload of the message, under a key or under the sender's name. */
  | { op: 'put'; into: Container; key: 'x' | 'y' | 'sender'; value: Value | 'payload' }
  | { op: 'remove'; from: Container; key: 'x' | 'y' }
  /** Sets `seen` to a container's first entry, which depends on key order and sharing. */
  | { op: 'look'; at: Container }
  | { op: 'clone'; field: Container }
  | { op: 'share' }
  | { op: 'send'; to: 'self' | 'peers' | 'sender'; type: 'a' | 'b'; value: Value | 'value field' }
  | { op: 'setTimer' }
  | { op: 'cancelTimer' }
  | { op: 'stopIfSeen' }

export type Program = Record<'boot' | 'a' | 'b' | 'timer', Instruction[]>

export interface Fault {
  type: 'crash' | 'pause' | 'wipe' | 'isolate'
  node: number
  /** In ticks. */
  at: number
  lasts: number
}

export interface Goal {
  type: 'always' | 'alwaysStep' | 'alwaysWithMemory' | 'eventually' | 'eventuallyAlways'
  /** What the property reads of a state: `seen`, all contents, or their order and sharing too. */
  reads: 'seen' | 'contents' | 'layout'
  /** Whether it distinguishes the nodes, which breaks a declared symmetry. */
  isAsymmetric: boolean
  /** The forbidden states: the final state of a plain run, or one of `buckets` hash classes. */
  forbids: 'the end of the run' | number
}

/** Further conditions for a second search. Each singles out states as `Goal.forbids` does. */
export interface Conditions {
  /** The states in which an execution must not end. */
  deadlocks: Goal['forbids'] | null
  /** The states that are outside `within`. */
  excluded: Goal['forbids'] | null
  /** The states that `sometimes` must reach. */
  target: Goal['forbids']
}

export interface Protocol {
  /** One for each node, or a single one for all nodes, which are then declared symmetric. */
  programs: Program[]
  nodes: number
  /** How many sends and timers a node may spend, so that every execution ends. */
  fuel: number
  persistent: Container[]
  faults: Fault[]
  heals: boolean
  network: 'unordered' | 'ordered' | 'set' | 'duplicating'
  /** The minimum bounds for `verify`. The run loses and duplicates messages if they allow it. */
  bounds: { crashes: number; drops: number; duplicates: number }
  reductions: { symmetry: boolean; unheard: boolean; idle: boolean; sleep: boolean }
  goal: Goal
  conditions?: Conditions | undefined
  seed: number
}

export const buckets = 12

/** The features that generated protocols may use. */
export interface Features {
  values: readonly Value[]
  containers: readonly Container[]
  faults: readonly Fault['type'][]
  goals: readonly Goal['type'][]
}

export const allFeatures: Features = {
  values: Object.keys(values) as Value[],
  containers,
  faults: ['crash', 'crash', 'pause', 'wipe', 'isolate'],
  goals: ['always', 'always', 'alwaysStep', 'alwaysWithMemory', 'eventually', 'eventuallyAlways'],
}

/** Unlike `fc.nat`, this does not favour small numbers, which would make most handlers empty. */
const among = <const Item>(...items: Item[]) => fc.noBias(fc.constantFrom(...items))

const slot = among(0, 1)
const key = among('x', 'y')

/** An instruction whose numbers are indices into the protocol's own containers and values. */
const template = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      op: among('put'),
      into: slot,
      key: among('x', 'y', 'sender'),
      value: among(0, 1, 'payload'),
    }),
  },
  { weight: 1, arbitrary: fc.record({ op: among('remove'), from: slot, key }) },
  { weight: 3, arbitrary: fc.record({ op: among('look'), at: slot }) },
  { weight: 1, arbitrary: fc.record({ op: among('clone'), field: slot }) },
  {
    weight: 5,
    arbitrary: fc.record({
      op: among('send'),
      to: among('self', 'peers', 'peers', 'sender'),
      type: among('a', 'b'),
      value: among(0, 1, 'value field'),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      op: among('share', 'setTimer', 'setTimer', 'cancelTimer', 'stopIfSeen'),
    }),
  },
)

const handler = fc.noBias(fc.array(template, { maxLength: 4 }))
const program = fc.record({
  boot: fc.noBias(fc.array(template, { minLength: 1, maxLength: 5 })),
  a: handler,
  b: handler,
  timer: handler,
})

const freeCluster = fc.record({
  programs: fc.oneof(fc.tuple(program), fc.tuple(program, program), fc.tuple(program, program)),
  // A third node multiplies the states, so there each node sends once.
  size: among(
    { nodes: 2, fuel: 1 },
    { nodes: 2, fuel: 2 },
    { nodes: 2, fuel: 2 },
    { nodes: 3, fuel: 1 },
  ),
})

const put = (into, key: string) => ({ op: 'put', into, key, value: 0 })
const send = (type: string) => ({ op: 'send', to: 'peers', type, value: 0 })
const setTimer = { op: 'setTimer' }

/**
 * Two writes race, and a timer reads the result. Their order often leaves the same contents in a
 * different layout, which unconstrained programs achieve only once in hundreds of cases.
 */
const racingCluster = fc
  .record({
    container: among('record', 'nested', 'pair', 0),
    timer: fc.array(template, { maxLength: 1 }),
    isSymmetric: among(false, true),
  })
  .map(({ container, timer, isSymmetric }) => {
    const [first, second] =
      container === 'pair'
        ? [{ op: 'share' }, { op: 'clone', field: container }]
        : [put(container, 'x'), put(container, 'y')]
    const look = [...timer, put(container, 'x'), { op: 'look', at: container }]
    const programs = isSymmetric
      ? [{ boot: [send('a'), setTimer], a: [first], b: [], timer: [second, ...look] }]
      : [
          { boot: [setTimer], a: [first], b: [second], timer: look },
          { boot: [send('a'), send('b')], a: [], b: [], timer: [] },
        ]
    return { programs, size: { nodes: 2, fuel: 2 } }
  })

export function protocols(features: Features = allFeatures): fc.Arbitrary<Protocol> {
  const container = among(...features.containers)
  const value = among(...features.values)
  const fault = fc.record({
    type: among(...features.faults),
    node: among(0, 0, 1),
    at: among(1, 2, 3, 4),
    lasts: among(1, 2, 4),
  })
  const budget = among(0, 0, 0, 0, 1)
  const flag = among(false, true)
  const likely = among(false, true, true, true)
  const someStates = fc.oneof(among('the end of the run'), fc.nat(buckets - 1))
  return fc
    .record({
      containers: fc.tuple(container, container),
      values: fc.tuple(value, value),
      cluster: fc.oneof(
        { weight: 2, arbitrary: freeCluster },
        { weight: 1, arbitrary: racingCluster },
      ),
      persists: fc.tuple(flag, flag),
      faults: fc.oneof(fc.constant([]), fc.noBias(fc.array(fault, { minLength: 1, maxLength: 3 }))),
      heals: flag,
      network: among('unordered', 'unordered', 'unordered', 'ordered', 'set', 'duplicating'),
      bounds: fc.record({ crashes: budget, drops: budget, duplicates: budget }),
      reductions: fc.record({
        symmetry: likely,
        unheard: flag,
        idle: flag,
        sleep: among(false, false, true),
      }),
      goal: fc.record({
        type: among(...features.goals),
        reads: among('seen', 'seen', 'contents', 'layout'),
        isAsymmetric: flag,
        forbids: someStates,
      }),
      seed: fc.nat(1_000_000),
      conditions: fc.oneof(
        fc.constant(undefined),
        fc.record({
          deadlocks: fc.option(someStates, { freq: 4 }),
          excluded: fc.option(fc.nat(buckets - 1), { freq: 2 }),
          target: someStates,
        }),
      ),
    })
    .map(({ containers: own, values: constants, cluster, persists, ...rest }) => {
      const resolve = ([name, operand]) =>
        [
          name,
          typeof operand === 'number' ? (name === 'value' ? constants : own)[operand] : operand,
        ] as const
      const instantiate = (handlers) =>
        Object.fromEntries(
          Object.entries(handlers).map(([name, steps]) => [
            name,
            steps.map((step) => Object.fromEntries(Object.entries(step).map(resolve))),
          ]),
        )
      return {
        ...rest,
        ...cluster.size,
        programs: cluster.programs.map(instantiate),
        persistent: [...new Set(own.filter((_, index) => persists[index]))],
      } as Protocol
    })
}
