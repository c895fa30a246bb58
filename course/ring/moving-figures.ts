/** What moving keys costs, and how it can lose a write. */
import {
  always,
  cluster,
  constant,
  defineNode,
  ms,
  type NodeId,
  scenario,
  seconds,
} from 'lightcone'
import { figure } from 'lightcone/course'
import { delay, fire, onDemand } from '../figure-script.ts'

const network = { latency: constant(ms(10)) }

type Shelf = { hashes: number[] }
type Move = { type: 'join' } | { type: 'key'; hash: number }

const allHashes = Array.from({ length: 12 }, (_, hash) => hash)
const getOwner = (hash: number, nodeCount: number) => `n${(hash % nodeCount) + 1}`
const listFirstHashes = (id: NodeId) => allHashes.filter((hash) => getOwner(hash, 3) === id)

const shelf = defineNode<Shelf, Move>('shelf', {
  initial: (_options, self) => ({ hashes: listFirstHashes(self) }),
  persistent: ['hashes'],
  boot(_state, ctx) {
    if (ctx.self === 'n4') ctx.after(onDemand, 'join')
  },
  timeout: { join: (_state, ctx) => ctx.broadcast({ type: 'join' }) },
  on: {
    join(state, _message, ctx) {
      const leaving = state.hashes.filter((hash) => getOwner(hash, 4) !== ctx.self)
      for (const hash of leaving) ctx.send(getOwner(hash, 4), { type: 'key', hash })
      state.hashes = state.hashes.filter((hash) => !leaving.includes(hash))
    },
    key(state, { hash }) {
      state.hashes = [...new Set([...state.hashes, hash])].sort((a, b) => a - b)
    },
  },
})

export const modulo = figure<Record<NodeId, Shelf>, Move>({
  scenario: scenario({
    title: 'Hash modulo n',
    nodes: cluster(4, shelf()),
    network,
    until: seconds(1),
  }),
  layout: [
    ['n1', 'n2'],
    ['n3', 'n4'],
  ],
  describeNode: ({ hashes }) => ({ caption: hashes.join(' ') }),
  describeMessage: (message) =>
    message.type === 'key'
      ? { label: `${message.hash}`, colour: getOwner(message.hash, 4) === 'n4' ? 'green' : 'red' }
      : {},
  columns: {
    'at first': (_state, id) => listFirstHashes(id).join(' '),
    now: ({ hashes }) => hashes.join(' '),
  },
  steps: [
    {
      text: 'Twelve keys with the hashes 0 to 11 are spread evenly over three nodes. Then n4 announces that it joins.',
      script: [fire('n4', 'join'), ms(5)],
      shows: (states) =>
        Object.values(states)
          .map(({ hashes }) => hashes.length)
          .join() === '4,4,4,0',
    },
    {
      text: 'Everybody now divides by 4. Three keys go to n4 (green), and six more travel between the old nodes (red).',
      script: [ms(8)],
      shows: (states) =>
        Object.values(states)
          .flatMap(({ hashes }) => hashes)
          .join() === '0,1,2',
    },
    {
      text: 'The load is even again, but only the keys 0, 1 and 2 are where they were.',
      script: [ms(8)],
      shows: (states) => Object.values(states).every(({ hashes }) => hashes.length === 3),
    },
  ],
})

/** For Ann, `value` is the last one that was confirmed to her. */
type Holder = { value: number | null; isOwner: boolean }
type Handoff =
  | { type: 'pull' }
  | { type: 'data'; value: number }
  | { type: 'write'; value: number }
  | { type: 'ok'; value: number }
  | { type: 'not mine'; value: number }

const holder = defineNode<Holder, Handoff, { refuses: boolean }, 'start'>('holder', {
  initial: (_options, self) => ({ value: self === 'new' ? null : 1, isOwner: self === 'old' }),
  persistent: ['value', 'isOwner'],
  boot(_state, ctx) {
    if (ctx.self !== 'old') ctx.after(onDemand, 'start')
  },
  timeout: {
    start: (_state, ctx) =>
      ctx.send('old', ctx.self === 'ann' ? { type: 'write', value: 2 } : { type: 'pull' }),
  },
  on: {
    pull(state, _message, ctx) {
      state.isOwner = false
      ctx.reply({ type: 'data', value: state.value! })
    },
    data(state, { value }) {
      state.value ??= value
      state.isOwner = true
    },
    write(state, { value }, ctx) {
      const isRefused = ctx.options.refuses && !state.isOwner
      if (!isRefused) state.value = value
      ctx.reply({ type: isRefused ? 'not mine' : 'ok', value })
    },
    ok(state, { value }) {
      state.value = value
    },
    'not mine': (_state, { value }, ctx) => ctx.send('new', { type: 'write', value }),
  },
})

const writesAreKept = always('the owner has every confirmed write', holder, ([ann, ...nodes]) => {
  const stale = nodes.find(({ isOwner, value }) => isOwner && value! < ann!.value!)
  return !stale || `x=${ann!.value} was confirmed, but the owner has x=${stale.value}`
})

type Holders = Record<'ann' | 'old' | 'new', Holder>

function createHandoff(refuses: boolean) {
  const node = holder({ refuses })
  return {
    scenario: scenario({
      title: 'A key moves during a write',
      nodes: { ann: node, old: node, new: node },
      network,
      until: seconds(1),
      holds: [writesAreKept],
    }),
    layout: [['ann'], ['old', 'new']],
    diagram: true,
    describeNode: ({ value, isOwner }: Holder, id: NodeId) => ({
      caption:
        value === null ? '' : `${id === 'ann' ? 'expects' : isOwner ? 'owns' : 'has'} x=${value}`,
      colour: value === 2 ? ('blue' as const) : undefined,
      isFilled: isOwner,
    }),
    describeMessage: (message: Handoff) =>
      message.type === 'write' || message.type === 'data'
        ? {
            label: `${message.type} x=${message.value}`,
            colour: message.value === 2 ? ('blue' as const) : undefined,
          }
        : { label: message.type },
  }
}

const overtakenWrite = {
  text: "Ann sends x=2 to the key's owner, but her message is slow. Meanwhile a new owner pulls the key, and gets x=1.",
  script: [fire('ann', 'start'), delay('ann', 'old', ms(18)), fire('new', 'start'), ms(21)],
  shows: (states: Holders) => states.new.isOwner && states.new.value === 1,
}

export const lostWrite = figure<Holders, Handoff>({
  ...createHandoff(false),
  steps: [
    overtakenWrite,
    {
      text: 'The old owner stores the write and confirms it. But from now on, reads go to the new owner.',
      script: [ms(18)],
      shows: (states) => states.ann.value === 2 && states.new.value === 1,
      violates: [writesAreKept.name],
    },
  ],
})

export const redirectedWrite = figure<Holders, Handoff>({
  ...createHandoff(true),
  steps: [
    overtakenWrite,
    {
      text: 'The old owner has given the key away, so it refuses the write.',
      script: [ms(12)],
      shows: ({ old }) => old.value === 1,
    },
    {
      text: 'Ann tries again at the new owner. Her write takes longer, but it is not lost.',
      script: [ms(26)],
      shows: (states) => states.ann.value === 2 && states.new.value === 2,
    },
  ],
})
