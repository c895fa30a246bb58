import { selectRules } from './bugs.ts'
import type { StoreMessage } from './store-messages.ts'
import { type StoreContext, type StoreNode, sendHello } from './store-state.ts'

/** A message that is valid only in the view (numbered membership) whose number it carries. */
type ViewMessage = Extract<StoreMessage, { readonly view: number }>

type Handler<Message> = (state: StoreNode, message: Message, ctx: StoreContext) => void

/**
 * Wraps a handler so that it sees only messages of the installed view. This is the only place where
 * a store node rejects stale messages. Once a node has installed a view, it no longer responds to
 * operations of earlier views, so a handoff sees every write that completes in the previous view.
 */
export function inCurrentView<Message>(handler: Handler<Message>): Handler<Message & ViewMessage> {
  return (state, message, ctx) => {
    if (isCurrent(state, message)) handler(state, message, ctx)
    else if (message.type === 'query' || message.type === 'store')
      synchronizeViews(state, message.view, ctx)
  }
}

function isCurrent({ view, settings }: StoreNode, message: ViewMessage): boolean {
  if (view === null) return false
  if (view.number === message.view) return true
  return (
    // True only under a planted bug, which accepts writes from earlier views.
    message.type === 'store' &&
    selectRules(settings.bug ?? undefined).takesWrites(view.number, message.view)
  )
}

/** Updates whichever of the coordinator and this node is behind, so that the retry succeeds. */
function synchronizeViews(state: StoreNode, coordinatorView: number, ctx: StoreContext): void {
  const { view } = state
  if (view !== null && view.number > coordinatorView)
    ctx.send(ctx.from, { type: 'newerView', view })
  // A heartbeat, to which the membership service replies with the newer view.
  else sendHello(state, ctx)
}
