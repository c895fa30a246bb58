import {
  defineProgram,
  defineNode as defineUserNode,
  each,
  faultTrigger,
  type NodeView,
  scriptedScenario,
} from 'lightcone'
import { describe, expect, expectTypeOf, it } from 'vitest'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { seconds } from '../../../src/simulator/kernel/time.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import type { NodeSpec } from '../../../src/simulator/node/definition.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'

type Message = { type: 'vote'; yes: boolean } | { type: 'ask' }
const initial = () => ({ votes: 0 })

describe('a definition', () => {
  it.each([
    [{ initial: 5 }, "initial of the node 'voter' to be a function, such as () => ({ … }), got 5."],
    [{ initial, on: { ask: 'no' } }, "on.ask of the node 'voter' to be a function, got 'no'."],
    [
      { initial, timeout: { late: 1 } },
      "timeout.late of the node 'voter' to be a function, got 1.",
    ],
    [{ initial, disk: { done: {} } }, "disk.done of the node 'voter' to be a function, got {}."],
    [{ initial, boot: 1 }, "boot of the node 'voter' to be a function, got 1."],
    [{ initial, corrupted: 1 }, "corrupted of the node 'voter' to be a function, got 1."],
    [
      { initial, persistent: 'votes' },
      "persistent of the node 'voter' to be a list of fields, such as ['term', 'log'], got 'votes'.",
    ],
    [
      { initial, entries: 'log' },
      "entries of the node 'voter' to be a list of fields, such as ['term', 'log'], got 'log'.",
    ],
    [
      { initial, persistent: ['log'], entries: ['lgo'] },
      "Expected entries of the node 'voter' to be persistent fields, got 'lgo'; persistent are log.",
    ],
  ])('with an invalid field throws an error that names it: %j', (parts, message) => {
    expect(() => defineNode('voter', parts as never)).toThrow(message)
  })

  it('has a kind', () => {
    expect(() => defineNode('', { initial })).toThrow("the kind of a node to be a name, got ''.")
  })

  it.each([
    [
      () => undefined,
      "Expected initial of the node 'voter' to return its state, an object such as { … }, got undefined.",
    ],
    [
      () => {
        throw new Error('no peers')
      },
      'Expected initial of the node \'voter\' to return the state of n1, but it threw Error: no peers; are its options right ({"size":3})?',
    ],
  ])('whose initial returns no state throws', async (broken, message) => {
    const { simulate } = await import('../../../src/simulator/simulation/simulate.ts')
    const voter = defineNode<{ votes: number }, Message, { size: number }>('voter', {
      initial: broken as never,
    })
    const world = scenario({ title: 'No state', nodes: { n1: voter({ size: 3 }) }, until: 1 })
    expect(() => simulate(world, { seed: 1 })).toThrow(message)
  })

  it('gives a cluster of whole numbers of nodes', () => {
    const voter = defineNode<{ votes: number }, Message>('voter', { initial })
    expect(Object.keys(cluster(3, voter(), 'v'))).toEqual(['v1', 'v2', 'v3'])
    expect(() => cluster(0, voter())).toThrow(
      'the count of cluster(count, …) to be a whole number, 1 or more, got 0.',
    )
  })

  it('type-checks states, messages, timers, options and node ids', () => {
    const voter = defineNode<{ votes: number }, Message, { size: number }, 'late'>('voter', {
      initial: (options) => {
        expectTypeOf(options).toEqualTypeOf<{ size: number }>()
        return { votes: 0 }
      },
      persistent: ['votes'],
      on: {
        vote(state, message, ctx) {
          expectTypeOf(message).toEqualTypeOf<{ type: 'vote'; yes: boolean }>()
          expectTypeOf(state).toEqualTypeOf<{ votes: number }>()
          // @ts-expect-error There is no such message.
          ctx.reply({ type: 'shrug' })
          // @ts-expect-error A vote says yes or no.
          ctx.send('n1', { type: 'vote' })
          // @ts-expect-error There is no such time-out.
          ctx.after(1, 'later')
          ctx.after(1, 'late')
        },
      },
      timeout: { late: () => {} },
    })
    // @ts-expect-error It has no such field.
    defineNode<{ votes: number }, Message>('voter', { initial, persistent: ['ballots'] })
    // @ts-expect-error A time-out that can be set must have a handler.
    defineNode<{ votes: number }, Message, object, 'late'>('voter', { initial, timeout: {} })
    // @ts-expect-error It needs its options.
    voter()
    expectTypeOf(voter({ size: 3 })).toEqualTypeOf<NodeSpec<{ votes: number }>>()
    always('counted', voter, (voters) => {
      expectTypeOf([...voters]).toEqualTypeOf<{ votes: number }[]>()
      expectTypeOf(voters[0]).toEqualTypeOf<{ votes: number }>()
      return true
    })
    const nodes = { ...cluster(2, voter({ size: 2 })) }
    const parts = { title: 'Types', nodes, until: seconds(1) }
    scenario({
      ...parts,
      faults: [
        at(1, crash('n2')),
        { when: ({ n1, n2 }) => n1.votes > n2.votes, fault: crash('n1'), delay: 5 },
      ],
    })
    expect(() =>
      scenario({
        ...parts,
        // @ts-expect-error There is no n3.
        faults: [at(1, crash('n3'))],
      }),
    ).toThrow("got 'n3'")
    scenario({
      ...parts,
      // @ts-expect-error Its state has no such field.
      faults: [{ when: ({ n1 }) => n1.ballots > 0, fault: crash('n1') }],
    })
  })
})

it('narrows a message that lists several types', () => {
  type Message = { type: 'ping' | 'pong'; round: number } | { type: 'stop' }
  const node = defineNode<object, Message>('node', {
    initial: () => ({}),
    sizes: { ping: ({ round }) => round },
    on: {
      pong(_state, { type, round }) {
        expectTypeOf(type).toEqualTypeOf<'pong'>()
        expectTypeOf(round).toEqualTypeOf<number>()
      },
    },
  })
  expect(node.kind).toBe('node')
})

describe('the types of operations, outputs and clocks', () => {
  type Vote = Extract<Message, { type: 'vote' }>
  const voter = defineUserNode<{ votes: number }, Message, object, never, never, Vote>('voter', {
    initial,
    // @ts-expect-error: an operation must have the declared type
    operations: () => [{ type: 'vote' }],
    boot: (_state, ctx) => expectTypeOf(ctx.operations).toEqualTypeOf<readonly Vote[]>(),
  })

  it('leave undeclared operations unknown, so that a cast to any type compiles', () => {
    defineProgram('client', {
      initial,
      operations: () => [1],
      *run(_state, ctx) {
        expectTypeOf(ctx.operations).toEqualTypeOf<readonly unknown[]>()
        expectTypeOf(yield* ctx.receive()).toBeNullable()
      },
    })
  })

  it('reach triggers and scripts', () => {
    faultTrigger('reads', {
      start: 1,
      onTimer({ latest }) {
        expectTypeOf(latest<Vote>('vote')!.value.yes).toBeBoolean()
        expectTypeOf(latest('vote')!.value.yes).toBeUnknown()
        return null
      },
    })
    scriptedScenario<Vote>({
      title: 'Reads',
      node: voter(),
      *script(ctx) {
        yield* ctx.sleep(1)
        expectTypeOf(ctx.outputs[0]!.value.yes).toBeBoolean()
      },
    })
  })

  it('give predicates clocks, and demand none of a view that a user makes', () => {
    always(
      'reads',
      voter,
      each((_state, { now }) => expectTypeOf(now).toBeNumber()),
    )
    expectTypeOf({ id: 'n1', index: 0, up: true, state: {} }).toExtend<NodeView>()
  })
})

it('a node without type arguments has typed handlers', () => {
  defineUserNode('voter', {
    initial,
    on: {
      vote(state, message, ctx) {
        expectTypeOf(state.votes).toBeNumber()
        expectTypeOf(message.type).toBeString()
        ctx.reply({ type: 'counted' })
      },
    },
  })
})
