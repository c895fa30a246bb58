import { alwaysStep, defineNode, ms, type NodeSpec } from 'lightcone'
import { figure } from 'lightcone/course'
import { createCluster, withRequests } from '../figure-scenario.ts'
import { delay, fire } from '../figure-script.ts'

export type Message =
  | { type: 'ask' }
  | { type: 'lease'; token: number }
  | { type: 'write'; line: string; token: number }
type Lock = { holder: string | null; granted: number }
type File = { lines: string[]; token: number }
export type States = { lock: Lock; file: File; ann: object; ben: object }

const leaseTime = ms(40)

const lock = defineNode<Lock, Message>('lock', {
  initial: () => ({ holder: null, granted: 0 }),
  persistent: ['holder', 'granted'],
  boot(state, ctx) {
    if (state.holder !== null) ctx.after(leaseTime, 'expire')
  },
  on: {
    ask(state, _message, ctx) {
      if (state.holder !== null) return
      state.holder = ctx.from
      ctx.reply({ type: 'lease', token: ++state.granted })
      ctx.after(leaseTime, 'expire')
    },
  },
  timeout: {
    expire(state) {
      state.holder = null
    },
  },
})

const writer = defineNode<{ validUntil: number }, Message>('writer', {
  initial: () => ({ validUntil: 0 }),
  on: {
    ask(state, request, ctx) {
      // The lease cannot begin before it is requested.
      state.validUntil = ctx.now + leaseTime
      ctx.send('lock', request)
    },
    lease(state, { token }, ctx) {
      if (ctx.now < state.validUntil) ctx.send('file', { type: 'write', line: ctx.self, token })
    },
  },
})

const trustingFile = defineNode<File, Message>('file', {
  initial: () => ({ lines: [], token: 0 }),
  on: {
    write(state, { line, token }) {
      state.lines.push(line)
      state.token = token
    },
  },
})

const turnsInOrder = alwaysStep(
  'turns do not interleave',
  trustingFile,
  ({ token }) => token,
  (before, after) =>
    after === 0 || after >= before || 'a write from an earlier turn replaces a later one',
)

export function createEditors(file: NodeSpec) {
  const editor = withRequests(writer(), { ask: { type: 'ask' } })
  return {
    scenario: createCluster(
      'Two writers take turns',
      { lock: lock(), ann: editor, file, ben: editor },
      [turnsInOrder],
    ),
    describeNode(state: object) {
      const { holder, lines } = state as Partial<Lock & File>
      if (lines) return { caption: lines.length === 0 ? 'empty' : `text of ${lines.at(-1)}` }
      return holder === undefined ? {} : { caption: holder === null ? 'free' : `held by ${holder}` }
    },
  }
}

export const twoTurns = [
  {
    text: 'Ann asks for the lock, and is granted a lease of 40 ms.',
    script: [fire('ann', 'ask'), ms(15)],
    shows: ({ lock }: States) => lock.holder === 'ann',
  },
  {
    text: 'Her lease is valid, so she sends her write. It is held up in the network.',
    script: [ms(6), delay('ann', 'file', ms(70)), ms(24)],
    shows: ({ lock, file }: States) => lock.holder === 'ann' && file.lines.length === 0,
  },
  {
    text: 'Her lease expires. Ben gets the next one, and sends his write.',
    script: [ms(10), fire('ben', 'ask'), ms(25)],
    shows: ({ lock }: States) => lock.holder === 'ben',
  },
  {
    text: 'The file now has Ben’s text.',
    script: [ms(7)],
    shows: ({ file }: States) => file.lines.join() === 'ben',
  },
]

export const lateWrite = figure<States, Message>({
  ...createEditors(trustingFile()),
  describeMessage: ({ type }) => ({ label: type }),
  steps: [
    ...twoTurns,
    {
      text: 'Ann’s write arrives during Ben’s lease, and replaces his text.',
      script: [ms(15)],
      shows: ({ lock, file }) => lock.holder === 'ben' && file.lines.at(-1) === 'ann',
      violates: [turnsInOrder.name],
    },
  ],
})
