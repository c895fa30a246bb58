import { paxosSwarmTest } from 'lightcone/paxos'

// Its parameters, faults and properties are in src/protocols/swarm-tests/paxos.ts.
export default paxosSwarmTest()
