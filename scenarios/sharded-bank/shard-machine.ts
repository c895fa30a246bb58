import type { Balances, StateMachine } from 'lightcone'
import type { Bug } from './planted-bugs.ts'

export interface Shard {
  balances: Balances
  /** The changes of each prepared transaction, which lock their accounts. */
  prepared: Record<string, Balances>
  decided: Record<string, true>
  /** The accounts that have left this shard, until another has installed them. */
  outbox: Balances
}

export type ShardCommand =
  | { type: 'prepare'; transaction: string; changes: Balances }
  | { type: 'commit' | 'abort'; transaction: string }
  | { type: 'release'; accounts: string[] }
  | { type: 'install'; balances: Balances }
  | { type: 'forget' }
  | { type: 'inDoubt' }

export interface ShardOutput {
  ok: boolean
  balances?: Balances
  inDoubt?: string[]
}

/** The state machine of one shard: a participant of two-phase commit whose accounts can move. */
export function shardMachine(
  balances: Balances = {},
  bug: Bug = 'none',
): StateMachine<Shard, ShardCommand, ShardOutput> {
  return {
    name: 'shard',
    initial: () => ({ balances: { ...balances }, prepared: {}, decided: {}, outbox: {} }),
    apply: (shard, command) => apply(shard, command, bug),
    read: (shard) => ({ ok: true, inDoubt: Object.keys(shard.prepared) }),
  }
}

function apply(shard: Shard, command: ShardCommand, bug: Bug): ShardOutput {
  const { balances, prepared, decided } = shard
  const isLocked = (account: string) => Object.values(prepared).some((it) => account in it)
  switch (command.type) {
    case 'prepare': {
      const { transaction, changes } = command
      if (decided[transaction] && bug !== 'prepare-twice') return { ok: false }
      const accounts = Object.keys(changes)
      const isPossible = (it: string) => it in balances && balances[it]! + changes[it]! >= 0
      if (!(transaction in prepared)) {
        if (accounts.some(isLocked) || !accounts.every(isPossible)) return { ok: false }
        prepared[transaction] = { ...changes }
      }
      return { ok: true, balances: Object.fromEntries(accounts.map((it) => [it, balances[it]!])) }
    }
    case 'commit':
    case 'abort':
      if (command.type === 'commit')
        for (const [account, change] of Object.entries(prepared[command.transaction] ?? {}))
          balances[account]! += change
      delete prepared[command.transaction]
      decided[command.transaction] = true
      return { ok: true }
    case 'release':
      if (command.accounts.some(isLocked) && bug !== 'ignore-locks') return { ok: false }
      for (const account of command.accounts.filter((it) => it in balances)) {
        shard.outbox[account] = balances[account]!
        delete balances[account]
      }
      return { ok: true, balances: { ...shard.outbox } }
    case 'install':
      for (const [account, balance] of Object.entries(command.balances))
        if (!(account in balances) || bug === 'install-twice') balances[account] = balance
      return { ok: true }
    case 'forget':
      shard.outbox = {}
      return { ok: true }
    case 'inDoubt':
      return { ok: false }
  }
}
