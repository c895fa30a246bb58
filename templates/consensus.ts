// Consensus by a fixed leader, in the suite that tests consensus. It passes while the leader is
// reliable (`--param faults=none`). The profiles `crashes` and `minority-down` show what it lacks:
// persistence and quorums. See docs/conformance.md for the contract.
import { defineNode, ms } from 'lightcone'
import {
  type ConsensusRequest,
  type ConsensusResponse,
  consensusSuite,
} from 'lightcone/conformance'

type Message = ConsensusRequest | ConsensusResponse | { type: 'chosen'; value: string }

const leader = 'n1'

export const server = defineNode<{ decided: string | null }, Message>('server', {
  initial: () => ({ decided: null }),
  on: {
    // Clients repeat their proposals, so a server that knows no decision need not answer.
    propose(state, { value }, ctx) {
      if (state.decided === null && ctx.self === leader) {
        state.decided = value
        ctx.output({ type: 'decided', value })
        ctx.broadcast({ type: 'chosen', value })
      }
      if (state.decided !== null) ctx.reply({ type: 'decided', value: state.decided })
    },
    chosen(state, { value }, ctx) {
      state.decided = value
      ctx.output({ type: 'decided', value })
    },
  },
})

export default consensusSuite(server, { timeout: ms(300) })
