// The definition of a handler node that passes every event to a program, and applies its effects.

import { createSlowRunNotice } from '../../platform/progress/slow-run-notice.ts'
import { RecordingContext } from '../../search/verify/states/nodes/recording-context.ts'
import { type Fields, setField } from '../../simulator/data/kind.ts'
import type { AnyMessage, Context, NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { NodeProcess, Tape } from './node-process.ts'
import { formatAddress, formatEvent, type Input, parseAddress, type Response } from './protocol.ts'
import { executeVerifiedStep } from './verified-step.ts'

/** A symbol is copied with the state, but hidden from properties, coverage and reports. */
const getTape = Symbol('tape')
/** Fits a signed 32-bit integer. */
const seedMax = 0x7fff_ffff

interface State extends Fields {
  disk: Fields
  /** A function, so that the tape is shared by copies of the state, and never traversed. */
  [getTape]?: () => Tape
}

/** A table that has a handler for every name. */
class CatchAllHandlers<Handler> extends Map<string, Handler> {
  private readonly find: (name: string) => Handler

  constructor(find: (name: string) => Handler) {
    super()
    this.find = find
  }

  override get(name: string): Handler {
    return this.find(name)
  }

  override has(): boolean {
    return true
  }
}

export function defineExternalNode(
  kind: string,
  getProcess: (self: NodeId) => NodeProcess,
): NodeDefinition {
  function handle(state: State, input: Input, ctx: Context): void {
    const node = getProcess(ctx.self)
    const response =
      ctx instanceof RecordingContext
        ? executeVerifiedStep(node, state, input, ctx)
        : executeStep(node, state, input, ctx)
    applyEffects(response, state, ctx)
  }
  const onMessage = (state: unknown, message: unknown, ctx: Context) => {
    const from = formatAddress(ctx.caller)
    handle(state as State, { event: 'message', from, message: message as AnyMessage }, ctx)
  }
  const { definition } = defineNode<State, never>(kind, {
    initial: () => ({ disk: {} }),
    persistent: ['disk'],
    entries: ['disk'],
    on: {},
  })
  return {
    ...definition!,
    isExternal: true,
    isUserKind: true,
    boot: (state, ctx) =>
      handle(state as State, { event: 'boot', disk: (state as State).disk }, ctx),
    on: new CatchAllHandlers(() => onMessage),
    timeout: new CatchAllHandlers(
      (name) => (state: unknown, ctx: Context) =>
        handle(state as State, { event: 'timer', name }, ctx),
    ),
    steady: () => true,
    locateStep: (state) => locateStep(state as State),
    monitoring: {
      createMonitor: createSlowRunNotice,
      locateCode: ({ state }: NodeInstance) => locateStep(state as unknown as State),
    },
  }
}

function executeStep(node: NodeProcess, state: State, input: Input, ctx: Context): Response {
  const previous = input.event === 'boot' ? null : state[getTape]!()
  const header = {
    step: (previous?.step ?? 0) + 1,
    now: ctx.steadyNow,
    wallClock: ctx.now,
    seed: previous === null ? ctx.random.int(1, seedMax) : undefined,
  }
  const { tape, response } = node.execute(previous, formatEvent(header, input, ctx))
  state[getTape] = () => tape
  return response
}

/** Keys are sorted, because many languages encode a map in random order. */
function applyEffects(response: Response, state: State, ctx: Context): void {
  const { state: reported, write, timers } = response
  if (reported) for (const name of sortKeys(reported)) setField(state, name, reported[name])
  if (write)
    for (const key of sortKeys(write))
      if (write[key] === null) delete state.disk[key]
      else setField(state.disk, key, write[key])
  if (timers)
    for (const name of sortKeys(timers))
      if (timers[name] === null) ctx.cancel(name)
      else ctx.after(timers[name]!, name)
  for (const value of response.output ?? []) ctx.output(value)
  for (const { to, message } of response.send ?? []) {
    const caller = parseAddress(to)
    if (caller.call === 0) ctx.send(caller.node, message)
    else ctx.replyTo(caller, message)
  }
}

const sortKeys = (record: object) => Object.keys(record).sort()

function locateStep(state: State): string | null {
  const tape = state[getTape]?.()
  return (tape && (JSON.parse(tape.responseLine) as Response).at) || null
}
