import { type Micros, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import type { Done, Messages } from './messages.ts'

type Command = Messages['repair'] | Messages['decommission']

/** What an operator does, and when. */
export interface NodetoolOptions {
  readonly commands: readonly {
    /** How long after the start, µs. */
    readonly after: Micros
    readonly node: NodeId
    readonly command: Command['type']
  }[]
}

/** An operator, as properties see it. */
export interface Nodetool {
  /** The commands that are done, by their places in the list. */
  done: number[]
}

const definition = defineNode<Nodetool, Command | Done, NodetoolOptions, 'run'>('nodetool', {
  client: true,
  initial: () => ({ done: [] }),
  boot(_state, ctx) {
    for (const [place, { after }] of ctx.options.commands.entries()) ctx.after(after, 'run', String(place))
  },
  on: {
    done(state, { command }, ctx) {
      if (!state.done.includes(command)) state.done.push(command)
      ctx.cancel('run', String(command))
    },
  },
  timeout: {
    run(_state, ctx, place) {
      const { node, command } = ctx.options.commands[Number(place)]!
      ctx.send(node, { type: command, command: Number(place) })
      ctx.after(seconds(1), 'run', place)
    },
  },
  steady: ['run'],
})

const checkOptions = is.options<NodetoolOptions>(
  {
    commands: is.list(
      is.settings({
        after: is.time(undefined, 0),
        node: is.name(),
        command: is.oneOf(['repair', 'decommission']),
      }),
    ),
  },
  ['commands'],
)

/** An operator, who asks again every second until a node has done what it was told. */
export const nodetool = configured(definition, (options: NodetoolOptions) =>
  checkOptions(options, 'nodetool()'),
)
