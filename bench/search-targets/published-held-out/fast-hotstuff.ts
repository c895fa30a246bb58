/**
 * Fast-HotStuff (Jalalzai et al., 2020), with rotating leaders. Votes go to the next leader, who
 * extends the block that they certify. After a timeout, it extends the highest certified block that
 * a quorum reports. No replica is Byzantine, so certificates are not checked, and one replica's
 * timeout moves all to the next view.
 *
 * `commits-across-views` is from Bano et al., "Twins: BFT Systems Made Robust", 2021. A block is
 * committed once its child is certified, although a rival may have been certified in a view between
 * the two. Our correction requires consecutive views.
 */
import { always, type Context, cluster, defineNode, ms, scenario } from 'lightcone'
import { addVote, chainsAgree, type Votes, validatorCount } from '../blockchain.ts'
import { asynchronousSettings } from '../published-settings.ts'

export const bugs = ['commits-across-views']

/** The views of a block's ancestors, and then its own. */
type Block = readonly number[]

type Message =
  { type: 'propose' | 'vote'; block: Block } | { type: 'newView'; view: number; certified: Block }

interface State {
  /** The lowest view in which the replica may still vote. */
  view: number
  /** The highest block that it knows to be certified. */
  certified: Block
  /** The committed blocks. */
  chain: Block
  /** Its latest proposal. */
  proposal: Block
  votes: Votes
  newViews: Votes
}

type Options = { bug: string }
type Timer = 'view' | 'propose'
type ReplicaContext = Context<Message, Options, Timer>

const blockInterval = ms(50)
const viewTimeout = ms(200)

const getView = (block: Block): number => block.at(-1) ?? 0
const getLeader = (view: number, { nodes }: ReplicaContext): string => nodes[view % nodes.length]!

function learnCertified(state: State, block: Block): void {
  if (getView(block) > getView(state.certified)) state.certified = [...block]
}

function enterView(state: State, view: number, ctx: ReplicaContext): void {
  state.view = view
  ctx.after(viewTimeout, 'view')
}

function changeView(state: State, view: number, ctx: ReplicaContext): void {
  enterView(state, view, ctx)
  ctx.broadcast({ type: 'newView', view, certified: [...state.certified] }, ctx.nodes)
}

function buildProposal(state: State, view: number, ctx: ReplicaContext): void {
  if (view <= Math.max(getView(state.proposal), getView(state.certified))) return
  state.proposal = [...state.certified, view]
  ctx.after(blockInterval, 'propose')
}

function commitParent(state: State, certified: Block, ctx: ReplicaContext): void {
  const parent = certified.slice(0, -1)
  const isConsecutive = getView(certified) === getView(parent) + 1
  if (isConsecutive || ctx.options.bug === 'commits-across-views')
    state.chain = [...state.chain, ...parent.slice(state.chain.length)]
}

const replica = defineNode<State, Message, Options, Timer>('replica', {
  initial: () => ({ view: 0, certified: [], chain: [], proposal: [], votes: {}, newViews: {} }),
  persistent: ['view', 'certified', 'chain', 'proposal'],
  boot: (_state, ctx) => ctx.after(viewTimeout, 'view'),
  timeout: {
    view: (state, ctx) => changeView(state, state.view + 1, ctx),
    propose: ({ proposal }, ctx) =>
      ctx.broadcast({ type: 'propose', block: [...proposal] }, ctx.nodes),
  },
  on: {
    propose(state, { block }, ctx) {
      if (getView(block) < state.view) return
      const parent = block.slice(0, -1)
      learnCertified(state, parent)
      commitParent(state, parent, ctx)
      enterView(state, getView(block) + 1, ctx)
      ctx.send(getLeader(state.view, ctx), { type: 'vote', block })
    },
    vote(state, { block }, ctx) {
      if (!addVote(state.votes, getView(block), ctx.from)) return
      learnCertified(state, block)
      buildProposal(state, getView(block) + 1, ctx)
    },
    newView(state, { view, certified }, ctx) {
      if (view > state.view) changeView(state, view, ctx)
      if (getLeader(view, ctx) !== ctx.self) return
      learnCertified(state, certified)
      if (addVote(state.newViews, view, ctx.from)) buildProposal(state, view, ctx)
    },
  },
})

export default scenario({ bug: '' }, ({ bug }) => ({
  title: 'Fast-HotStuff commits one chain',
  nodes: cluster(validatorCount, replica({ bug })),
  ...asynchronousSettings,
  holds: [always('agreement', replica, chainsAgree)],
}))
