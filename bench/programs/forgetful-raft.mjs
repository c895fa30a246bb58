// The manual's example of a variant. A quarter of its seeds fail, from seed 9 on.
import { defineVariant, raft, raftSwarmTest } from 'lightcone'

const forgetful = defineVariant(raft, {
  persistent: (fields) => fields.filter((field) => field !== 'votedFor'),
})

export default raftSwarmTest(forgetful)
