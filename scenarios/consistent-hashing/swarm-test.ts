import { storeSwarmTest } from 'lightcone/consistent-hashing'

// Its parameters, faults and properties are in src/protocols/swarm-tests/store.ts.
export default storeSwarmTest()
