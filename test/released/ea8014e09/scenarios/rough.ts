import { defineVariant, paxos, paxosSwarmTest } from 'lightcone'

const ownValue = defineVariant(paxos, {
  rules: { valueToPropose: (_accepted, own) => own },
})

export default paxosSwarmTest(ownValue)
