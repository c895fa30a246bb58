import { confirmedRoundsWereSent, noVoteDuringLease, raftInvariants } from 'lightcone'
import { rules } from '../../../../src/protocols/raft/rules.ts'
import { itDetects } from '../../invariants.ts'

await itDetects(
  'raft/bugs/echoes-rounds-of-older-terms',
  confirmedRoundsWereSent,
  raftInvariants,
  rules,
)
await itDetects('raft/bugs/votes-during-a-lease', noVoteDuringLease, raftInvariants, rules)
