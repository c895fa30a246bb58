// Turns a protocol of protocols.mjs into each kind of node. With the bug 'forgets', nothing persists.
import { defineNode, defineProgram } from 'lightcone'
import { external } from 'lightcone/external'
import { idlePeriod, protocols } from './protocols.mjs'

function defineHandlers(name, { initial, boot, idle, on }, persistent) {
  const withTimer =
    (handler) =>
    (...args) => {
      handler?.(...args)
      if (idle) args.find((arg) => arg?.after).after(idlePeriod, 'idle')
    }
  return defineNode(name, {
    initial,
    persistent,
    boot: withTimer(boot),
    on: Object.fromEntries(Object.keys(on).map((type) => [type, withTimer(on[type])])),
    timeout: idle ? { idle: withTimer(idle) } : {},
  })
}

function defineGenerator(name, { initial, boot, idle, on }, persistent) {
  return defineProgram(name, {
    initial: () => ({ ...initial(), hasBooted: false }),
    persistent,
    *loop(state, ctx) {
      if (!state.hasBooted) boot?.(state, ctx)
      state.hasBooted = true
      const received = yield* ctx.receive(idle && idlePeriod)
      if (received === null) return idle(state, ctx)
      on[received.message.type](state, received.message, {
        ...received,
        self: ctx.self,
        options: ctx.options,
        send: (to, message) => ctx.send(to, message),
        replyTo: (caller, message) => ctx.replyTo(caller, message),
        output: (value) => ctx.output(value),
      })
    },
  })
}

const definers = {
  handlers: defineHandlers,
  generators: defineGenerator,
  external: (name) => external([process.execPath, 'external-node.mjs', name], { kind: name }),
}

/** Returns a function from further options to a node, or `undefined` if the kind is real code. */
export function defineServer(kind, name, options) {
  const protocol = protocols[name]
  const persistent = options.bug === 'forgets' ? [] : Object.keys(protocol.initial())
  const create = definers[kind]?.(name, protocol, persistent)
  return create && ((further) => create({ ...further, ...options }))
}
