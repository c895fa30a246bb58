import { formatBallot } from '../../../../protocols/paxos/ballot.ts'
import type { MultiPaxosMessage, MultiPaxosNode } from '../../../../protocols/paxos/multi/state.ts'
import type { ProtocolDrawing } from './protocol-drawing.ts'

export const multiPaxosDrawing: ProtocolDrawing<MultiPaxosNode, MultiPaxosMessage> = {
  kinds: ['multi-paxos'],
  legend: 'Colours: rounds. Dots: promises, then acceptances of the first open slot.',
  describeNode({ state: { role } }, peers) {
    const toVotes = (voters?: readonly string[]) =>
      voters && peers.map(({ id }) => voters.includes(id))
    if (role.type === 'candidate') return { votes: toVotes(role.promises.map(({ from }) => from)) }
    return role.type === 'leader'
      ? { votes: toVotes(Object.values(role.pending)[0]?.acceptedBy) }
      : {}
  },
  describeMessage(message) {
    const { type } = message
    if (type === 'prepareAll') return { label: `prepare ${formatBallot(message.ballot)}` }
    if (type === 'promiseAll')
      return { label: `promise ${formatBallot(message.ballot)}`, isGranted: true }
    if (type === 'acceptSlot') return { label: `accept slot ${message.slot}` }
    if (type === 'acceptedSlot') return { label: `accepted slot ${message.slot}`, isGranted: true }
    return type === 'outbid' || type === 'notLeader' ? { isGranted: false } : {}
  },
}
