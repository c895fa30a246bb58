import { twoPhaseCommitSwarmTest } from 'lightcone/two-phase-commit'

// Its parameters, faults and properties are in src/protocols/swarm-tests/two-phase-commit.ts.
export default twoPhaseCommitSwarmTest()
