// Connects a program's standard input and output to the simulated network, as Maelstrom does.

import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import { packetTypes } from '../../../simulator/node/packet.ts'
import { getStdin } from '../builtins/standard-streams.ts'
import { currentProcess, perProcess } from '../emulated-process.ts'
import type { LaunchConfig } from '../launch.ts'
import { createProgramNode } from '../program-node.ts'
import { type Body, isServer } from './protocol.ts'

/**
 * The sender of `init` and `topology` at every start. It is not a node, so no fault affects these
 * messages.
 */
const INIT_SENDER = 'c0'

/** The message type that wraps a body whose own type is missing or reserved. */
const WRAPPER_TYPE = 'BODY'
const reserved = new Set([...packetTypes, 'SIGNAL', WRAPPER_TYPE, ''])

/** Client requests that arrived before the process was initialized; `null` afterwards. */
const getEarlyRequests = perProcess(() => ({ requests: [] as [string, unknown][] | null }))

function deliver(src: string, body: unknown): void {
  getStdin().push(`${JSON.stringify({ src, dest: currentProcess().host.id, body })}\n`)
}

/** The neighbours of each node in a square grid. */
export function createGridTopology(nodes: readonly string[]): Record<string, string[]> {
  const side = Math.ceil(Math.sqrt(nodes.length))
  const getNeighbours = (index: number) => [
    index - side,
    index % side > 0 ? index - 1 : -1,
    (index + 1) % side > 0 ? index + 1 : -1,
    index + side,
  ]
  return Object.fromEntries(
    nodes.map((node, index) => [node, getNeighbours(index).flatMap((other) => nodes[other] ?? [])]),
  )
}

function parseLine(line: string): { readonly dest?: string; readonly body?: Body } {
  try {
    return Object(JSON.parse(line))
  } catch {
    return {}
  }
}

/** Creates a node whose program exchanges messages over standard input and output. */
export function createServerNode<State>(
  launch: LaunchConfig,
  hasTopology: boolean,
): NodeSpec<State> {
  const servers = () => currentProcess().host.ctx.nodes.filter(isServer)

  function handleInitResponse({ type }: Body): void {
    if (type === 'init_ok' && hasTopology)
      deliver(INIT_SENDER, { type: 'topology', msg_id: 2, topology: createGridTopology(servers()) })
    else if (type === 'init_ok' || type === 'topology_ok') {
      for (const [src, body] of getEarlyRequests().requests ?? []) deliver(src, body)
      getEarlyRequests().requests = null
    } else
      throw new UsageError(
        `Expected ${currentProcess().host.id} to answer init by init_ok, and topology by topology_ok, got '${type}'.`,
      )
  }

  function onLine(line: string): void {
    const owner = currentProcess()
    const { ctx, id } = owner.host
    const { dest = '', body } = parseLine(line)
    if (!body || !(dest === INIT_SENDER || ctx.nodes.includes(dest)))
      owner.uncaught(
        new UsageError(
          `Expected each line that ${id} prints to be a message {"src", "dest", "body"} to one of ${ctx.nodes.join(', ')}, got ${line.slice(0, 200)}; print all else with console.error.`,
        ),
      )
    else if (dest === INIT_SENDER)
      // A request is pending I/O: it keeps the process alive, and completes after a delay in µs.
      owner.scheduleRequest('system', 0, () => handleInitResponse(body))
    else
      ctx.send(
        dest,
        typeof body.type === 'string' && !reserved.has(body.type)
          ? body
          : ({ type: WRAPPER_TYPE, body } as Body),
      )
  }

  return createProgramNode(
    { ...launch, onLine },
    {
      started: () =>
        deliver(INIT_SENDER, {
          type: 'init',
          msg_id: 1,
          node_id: currentProcess().host.id,
          node_ids: servers(),
        }),
      received(message) {
        const { from } = currentProcess().host.ctx
        const { requests } = getEarlyRequests()
        const body = message.type === WRAPPER_TYPE ? (message as Body).body : message
        if (requests !== null && /^c\d+$/.test(from)) requests.push([from, body])
        else deliver(from, body)
      },
    },
  )
}
