import { type Micros, ms, seconds } from '../../kernel/time.ts'
import { constant } from '../../network/latency.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import { defineProgram } from '../../node/define-node.ts'
import type { NodeSpec } from '../../node/definition.ts'
import type { AnyRecord } from '../../node/effects.ts'
import type { StorageLatencies } from '../../node/node-environment.ts'
import { checkNodeSpec } from '../../node/validate-definition.ts'
import * as is from '../../options/checks.ts'
import type { Property } from '../../properties/property.ts'
import { traceProperty } from '../../properties/trace-property.ts'
import { scenario } from '../scenario/define-scenario.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type Script, type ScriptResult, scriptPart, scriptPropertyName } from './script.ts'

/** The argument of {@link scriptedScenario}. */
export interface ScriptedScenarioOptions<Value extends AnyMessage = AnyRecord> {
  readonly title: string
  /** The node under test, such as `raft()`. */
  readonly node: NodeSpec
  /**
   * Its name.
   * @defaultValue 'n1'
   */
  readonly name?: NodeId
  /**
   * The scripted nodes that it sees in `ctx.peers`.
   * @defaultValue none
   */
  readonly peers?: readonly NodeId[]
  /**
   * Scripted nodes of other kinds, such as clients.
   * @defaultValue none
   */
  readonly others?: readonly NodeId[]
  /** A generator function that plays all scripted nodes. */
  readonly script: Script<Value>
  /**
   * Storage latencies in µs.
   * @defaultValue all 0
   */
  readonly storage?: Partial<StorageLatencies>
  /** Further properties that must hold. Those on a node kind see only the node under test. */
  readonly holds?: readonly Property[]
  /**
   * When the run ends, in µs. A script that has not ended by then fails.
   * @defaultValue 30 s
   */
  readonly until?: Micros
}

const checkOptions = is.options<ScriptedScenarioOptions>(
  {
    title: is.name(),
    node: checkNodeSpec,
    name: is.name(),
    peers: is.names([]),
    others: is.names([]),
    script: is.callback(),
    storage: is.anything,
    holds: is.list(is.anything),
    until: is.time(),
  },
  ['title', 'node', 'script'],
)

/**
 * Defines a scenario with one real node among scripted ones. The script sends messages in their
 * names, and expects or forbids messages of the real node. Every message takes 1 ms, and none is
 * lost. A failed script violates the property `follows the script`.
 * @throws UsageError for invalid options.
 * @example
 * export default scriptedScenario({
 *   title: 'A server votes once per term',
 *   node: server(),
 *   peers: ['n2', 'n3'],
 *   *script(ctx) {
 *     ctx.send('n2', { type: 'requestVote', term: 1 })
 *     yield* ctx.expect({ type: 'vote', granted: true }, { to: 'n2' })
 *     ctx.forbid({ type: 'vote', granted: true }, { to: 'n3' })
 *     ctx.send('n3', { type: 'requestVote', term: 1 })
 *     yield* ctx.sleep(ms(100))
 *   },
 * })
 */
export function scriptedScenario<Value extends AnyMessage = AnyRecord>(
  options: ScriptedScenarioOptions<Value>,
): Scenario {
  const { script } = checkOptions(options, 'scriptedScenario()')
  const { title, node, name = 'n1', peers = [], others = [], storage = {} } = options
  is.names()([name, ...peers, ...others], 'name, peers and others of scriptedScenario() together')
  // Takes every message from the network. The script has already seen it when it was sent.
  const sink = defineProgram<object, AnyMessage>('scripted', {
    client: true,
    initial: () => ({}),
    *run(_state, ctx) {
      for (;;) yield* ctx.receive()
    },
  })()
  // `peerOf` makes it appear in `ctx.peers` of the node under test.
  const peer: NodeSpec = { ...sink, peerOf: node.kind }
  const nodes = Object.fromEntries([
    [name, node],
    ...peers.map((id) => [id, peer]),
    ...others.map((id) => [id, sink]),
  ])
  return scenario({
    title,
    nodes,
    network: { latency: constant(ms(1)) },
    storage,
    faults: [{ script, subject: name }],
    until: options.until ?? seconds(30),
    holds: [createScriptProperty(), ...(options.holds ?? [])],
  })
}

function createScriptProperty(): Property {
  return traceProperty<{ hasEnded: boolean }, ScriptResult>(scriptPropertyName, {
    memory: () => ({ hasEnded: false }),
    onOutput(memory, { part, value }) {
      // `part` labels an output's source; only the script's result matters here.
      if (part !== scriptPart) return null
      memory.hasEnded = true
      return value.type === 'passed' || value.reason
    },
    atEnd: ({ hasEnded }, { isCutShort }) =>
      hasEnded || isCutShort ? null : 'the script had not ended when the run did; raise until',
  })
}
