import { multiPaxosSwarmTest } from 'lightcone/paxos'

// Its parameters, faults and properties are in src/protocols/swarm-tests/multi-paxos.ts.
export default multiPaxosSwarmTest()
