import { formatBallot } from '../../../protocols/paxos/ballot.ts'
import type { MultiPaxosNode } from '../../../protocols/paxos/multi/state.ts'
import { inferStatus } from '../../../simulator/trace/node-status.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { LogBoxes } from './shared/log-boxes.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'

/** Multi-Paxos: each replica's slots, coloured by accepted ballot and filled once chosen. */
export default {
  title: 'Slots of Multi-Paxos',
  kinds: ['multi-paxos'],
  getStatus(state) {
    const role = inferStatus(state)
    const { promised } = state
    return role && { ...role, epoch: promised === null ? '' : String(promised.round) }
  },
  Panel({ nodes }) {
    return (
      <LogBoxes
        rows={nodes.map(({ id, up, state }) => {
          const { promised, accepted, chosen, snapshot, role } = state
          const first = snapshot.slot + 1
          const slots = [...Object.keys(accepted), ...Object.keys(chosen)].map(Number)
          const last = Math.max(snapshot.slot, ...slots)
          return {
            id,
            up,
            note: `${role.type}${promised === null ? '' : `, promised ${formatBallot(promised)}`}`,
            first,
            boxes: Array.from({ length: last - first + 1 }, (_, offset) => {
              const slot = first + offset
              const value = chosen[slot] ?? accepted[slot]?.value
              if (value === undefined) return null
              const ballot = accepted[slot]?.ballot
              const isChosen = chosen[slot] !== undefined
              return {
                text: ballot && !isChosen ? undefined : '✓',
                epoch: ballot?.round ?? '',
                content: value,
                isCommitted: isChosen,
                title: `slot ${slot}, ${isChosen ? 'chosen' : `accepted in ${formatBallot(ballot!)}`}: ${shortJson(value, 120)}`,
              }
            }),
          }
        })}
        explanation="A box is a slot with the round that it was accepted in. ✓: chosen."
      />
    )
  },
} satisfies ProtocolView<MultiPaxosNode>
