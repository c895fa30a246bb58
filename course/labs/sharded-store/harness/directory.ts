// The membership service. It publishes the views that the tester chooses, and destroys a departed
// server at the moment when every server is ready.

import { type Caller, type Context, defineNode } from 'lightcone'
import type { MembershipMessage, View } from '../starter/messages.ts'
import { viewInterval } from './limits.ts'

export type DirectoryMessage =
  | MembershipMessage
  /** Starts or continues a view change. The servers in `except` are not told of it yet. */
  | { readonly type: 'publish'; readonly view: View; readonly except: readonly string[] }
  /** Answered with `status`: `awaitReady` once all servers are ready, and `inspect` at once. */
  | { readonly type: 'awaitReady' | 'inspect' }
  | { readonly type: 'status'; readonly unready: readonly string[] }

interface Directory {
  view: View | null
  unready: string[]
  except: readonly string[]
  waiting: Caller | null
}

type Ctx = Context<DirectoryMessage>

export const directory = defineNode<Directory, DirectoryMessage>('lab-directory', {
  client: true,
  initial: () => ({ view: null, unready: [], except: [], waiting: null }),
  on: {
    publish(state, { view, except }, ctx) {
      if (ctx.from !== 'tester') return
      if (view.number !== state.view?.number)
        state.unready = [...new Set([...view.previous, ...view.members])]
      state.view = view
      state.except = except
      sendView(state, ctx)
    },
    ready(state, { number }, ctx) {
      const { view } = state
      if (view === null || number !== view.number || !state.unready.includes(ctx.from)) return
      state.unready = state.unready.filter((server) => server !== ctx.from)
      if (state.unready.length > 0) return
      for (const server of view.previous) if (!view.members.includes(server)) ctx.removeNode(server)
      if (state.waiting !== null) ctx.replyTo(state.waiting, { type: 'status', unready: [] })
      state.waiting = null
    },
    awaitReady(state, _message, ctx) {
      if (state.unready.length === 0) ctx.reply({ type: 'status', unready: [] })
      else if (ctx.from === 'tester') state.waiting = ctx.caller
    },
    inspect: (state, _message, ctx) => ctx.reply({ type: 'status', unready: state.unready }),
  },
  timeout: { repeat: sendView },
})

function sendView({ view, unready, except }: Directory, ctx: Ctx): void {
  if (view === null || unready.length === 0) return
  for (const server of unready)
    if (!except.includes(server)) ctx.send(server, { type: 'view', ...view })
  ctx.after(viewInterval, 'repeat')
}
