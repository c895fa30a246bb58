// Runs the protocol that its argument names as an external node.
import { createInterface } from 'node:readline'
import { idlePeriod, protocols } from './protocols.mjs'

const protocol = protocols[process.argv[2]]
let boot
let state

for await (const line of createInterface({ input: process.stdin })) {
  const event = JSON.parse(line)
  const response = { step: event.step, send: [], output: [] }
  if (event.event === 'boot') {
    boot = event
    state = event.disk.state ?? protocol.initial()
    response.protocol = 1
  }
  state = event.memory ?? state
  const before = JSON.stringify(state)
  const send = (to, message) => response.send.push({ to, message })
  const ctx = {
    self: boot.self,
    options: boot.options,
    from: event.from?.split('#')[0],
    caller: event.from,
    send,
    replyTo: send,
    output: (value) => response.output.push(value),
  }
  if (event.event === 'boot') protocol.boot?.(state, ctx)
  else if (event.event === 'timer') protocol.idle(state, ctx)
  else protocol.on[event.message.type](state, event.message, ctx)
  if (protocol.idle) response.timers = { idle: idlePeriod }
  if (boot.options.bug !== 'forgets' && JSON.stringify(state) !== before) response.write = { state }
  if (!protocol.isTooLargeToVerify) response.memory = state
  console.log(JSON.stringify(response))
}
