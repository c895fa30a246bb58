/** The bugs that the parameter `bug` plants, all of them in the code between the protocols. */
export const bugs = [
  // A repeated move installs an account again, over the transfers that it has had since.
  'install-twice',
  // A gateway acknowledges a commit before its shard's log has it.
  'early-ack',
  // A late duplicate of a request for votes prepares a transaction that is already decided.
  'prepare-twice',
  // A gateway never asks the coordinator about the transactions that are in doubt.
  'no-recovery',
  // An account leaves its shard while a transaction has locked it.
  'ignore-locks',
] as const

export type Bug = (typeof bugs)[number] | 'none'
