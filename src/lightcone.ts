/** `lightcone`: the engine, plus Raft, Paxos, the commit protocols and consistent hashing. */

export * from './engine.ts'
export * from './entries/consistent-hashing.ts'
export * from './entries/paxos.ts'
export * from './entries/raft.ts'
export * from './entries/three-phase-commit.ts'
export * from './entries/transaction-commit.ts'
export * from './entries/two-phase-commit.ts'
