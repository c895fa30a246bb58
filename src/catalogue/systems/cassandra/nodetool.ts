import { addOnce } from '../../../protocols/problems/node-lists.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Done, Messages } from './messages.ts'

type Command = Messages['repair'] | Messages['decommission']

/** Options of `nodetool`: the commands to run, and when. */
export interface NodetoolOptions {
  readonly commands: readonly {
    /** Delay from the start, in µs. */
    readonly after: Micros
    readonly node: NodeId
    readonly command: Command['type']
  }[]
}

/** State of a `nodetool` operator. */
export interface Nodetool {
  /** Indexes of the completed commands. */
  done: number[]
}

const definition = defineNode<Nodetool, Command | Done, NodetoolOptions, 'run'>('nodetool', {
  // Clients are not targeted by generated faults.
  client: true,
  initial: () => ({ done: [] }),
  boot(_state, ctx) {
    for (const [index, { after }] of ctx.options.commands.entries())
      ctx.after(after, 'run', String(index))
  },
  on: {
    done(state, { command }, ctx) {
      addOnce(state.done, command)
      ctx.cancel('run', String(command))
    },
  },
  timeout: {
    run(_state, ctx, index) {
      const { node, command } = ctx.options.commands[Number(index)]!
      ctx.send(node, { type: command, command: Number(index) })
      ctx.after(seconds(1), 'run', index)
    },
  },
  // The timer runs on the monotonic clock.
  steady: ['run'],
})

/** An operator that resends each command every second until the node reports it done. */
export const nodetool = withOptionChecks(
  definition,
  'nodetool()',
  {
    commands: is.list(
      is.settings({
        after: is.time({ min: 0 }),
        node: is.name(),
        command: is.oneOf(['repair', 'decommission']),
      }),
    ),
  },
  ['commands'],
)
