/** Random runs of a whole transaction, checked by its messages. */
import {
  chaos,
  ms,
  type NodeId,
  type NodeSpec,
  type Property,
  percent,
  Random,
  type Scenario,
  scenario,
  seconds,
  traceProperty,
  uniform,
} from 'lightcone'
import { drawNames, varyBySeed } from '../scripted-test.ts'
import * as counterparts from './counterparts.ts'

const healAt = ms(300)

function decisionsAreAtomic(participants: readonly NodeId[]): Property {
  return traceProperty('all agree, and commit only if all voted yes', {
    memory: () => ({ voters: new Set<NodeId>(), senders: new Map<string, NodeId>() }),
    onSend({ voters, senders }, { from, message: { type } }) {
      if (type === 'yes') voters.add(from)
      if (type !== 'commit' && type !== 'abort') return null
      senders.set(type, from)
      if (senders.size > 1)
        return `${senders.get('commit')} sent commit, and ${senders.get('abort')} abort`
      const missing = participants.find((participant) => !voters.has(participant))
      return type === 'abort' || !missing || `${from} sent commit without a yes from ${missing}`
    },
  })
}

/** An uncertain participant keeps asking for the decision. */
const uncertaintyEnds = traceProperty('nobody is uncertain 1 s after the last fault', {
  memory: () => ({}),
  onSend: (_memory, { at, from, message }) =>
    message.type !== 'decisionReq' || at < healAt + seconds(1) || `${from} is still uncertain`,
})

interface TransactionOptions {
  /** @defaultValue a correct coordinator */
  readonly coordinator?: () => NodeSpec
  /** @defaultValue a correct participant */
  readonly participant?: () => NodeSpec
  /** Whether nodes crash, besides the network's faults. */
  readonly hasCrashes: boolean
}

/** A coordinator and two to six participants, on a network that loses and duplicates messages. */
export function createTransaction({
  coordinator = counterparts.coordinator,
  participant = counterparts.participant,
  hasCrashes,
}: TransactionOptions): Scenario {
  return varyBySeed((label) => {
    const random = new Random(label)
    const participants = drawNames(random, random.int(2, 6))
    const exclude = hasCrashes ? [] : (['crash'] as const)
    return scenario({
      title: 'Whatever fails, all processes that decide agree',
      nodes: {
        coordinator: coordinator(),
        ...Object.fromEntries(participants.map((id) => [id, participant()])),
      },
      network: { latency: uniform(ms(1), ms(10)), loss: percent(3), duplication: percent(10) },
      faults: [chaos({ exclude, atMost: 3, every: ms(40), lastFor: [ms(1), ms(200)] })],
      healAt,
      until: ms(1_500),
      holds: [decisionsAreAtomic(participants), uncertaintyEnds],
    })
  })
}
