import { raftSwarmTest } from 'lightcone/raft'

// Its parameters, faults and properties are in src/protocols/swarm-tests/raft.ts.
export default raftSwarmTest()
