import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import { always } from '../../simulator/properties/always.ts'

/**
 * The messages of two-phase commit as Gray & Lamport specify it ("Consensus on Transaction Commit",
 * 2006, §3).
 */
export type TransactionCommitMessage =
  { readonly type: 'prepared' } | { readonly type: 'commit' } | { readonly type: 'abort' }

/** A resource manager (§2, Figure 1). */
export interface ResourceManager {
  state: 'working' | 'prepared' | 'committed' | 'aborted'
}

/** Options for `resourceManager`. */
export interface ResourceManagerOptions {
  readonly transactionManager: NodeId
  /**
   * The range of the random delay before preparing, in µs.
   * @defaultValue 10–50 ms
   */
  readonly prepareAfter?: readonly [min: Micros, max: Micros]
  /**
   * The range of the random delay before aborting if still unprepared, in µs.
   * @defaultValue 40–400 ms
   */
  readonly abortAfter?: readonly [min: Micros, max: Micros]
}

type ResourceManagerTimeout = 'prepare' | 'chooseToAbort'

const resourceManagerNode = defineNode<
  ResourceManager,
  TransactionCommitMessage,
  ResourceManagerOptions,
  ResourceManagerTimeout
>('resource-manager', {
  initial: () => ({ state: 'working' }),
  persistent: ['state'],
  boot(rm, ctx) {
    if (rm.state !== 'working') return
    ctx.after(ctx.options.prepareAfter ?? [ms(10), ms(50)], 'prepare')
    ctx.after(ctx.options.abortAfter ?? [ms(40), ms(400)], 'chooseToAbort')
  },
  steady: ['prepare', 'chooseToAbort'],
  timeout: {
    prepare(rm, ctx) {
      leaveWorking(rm, 'prepared', ctx)
      ctx.send(ctx.options.transactionManager, { type: 'prepared' })
    },
    chooseToAbort(rm, ctx) {
      leaveWorking(rm, 'aborted', ctx)
    },
  },
  on: {
    commit: (rm, _message, ctx) => leaveWorking(rm, 'committed', ctx),
    abort: (rm, _message, ctx) => leaveWorking(rm, 'aborted', ctx),
  },
})

const checkDelay = is.range({ min: 0 })

/** A resource manager node. It either prepares or, before that, spontaneously aborts. */
export const resourceManager = withOptionChecks(
  resourceManagerNode,
  'resourceManager()',
  { transactionManager: is.name(), prepareAfter: checkDelay, abortAfter: checkDelay },
  ['transactionManager'],
)

function leaveWorking(
  rm: ResourceManager,
  state: ResourceManager['state'],
  ctx: Context<TransactionCommitMessage, ResourceManagerOptions, ResourceManagerTimeout>,
): void {
  rm.state = state
  ctx.cancel('prepare')
  ctx.cancel('chooseToAbort')
}

/** The transaction manager (§3, Figure 2). */
export interface TransactionManager {
  state: 'init' | 'committed' | 'aborted'
  /** The resource managers that are known to be prepared. */
  prepared: Record<NodeId, true>
}

/** Options for `transactionManager`. */
export interface TransactionManagerOptions {
  readonly resourceManagers: readonly NodeId[]
  /**
   * The range of the random timeout for all resource managers to prepare, in µs.
   * @defaultValue 100–200 ms
   */
  readonly abortAfter?: readonly [min: Micros, max: Micros]
  /**
   * The range of the random delay before committing once all are prepared, in µs.
   * @defaultValue 1–5 ms
   */
  readonly commitAfter?: readonly [min: Micros, max: Micros]
}

type TransactionManagerTimeout = 'commit' | 'abort'

const transactionManagerNode = defineNode<
  TransactionManager,
  TransactionCommitMessage,
  TransactionManagerOptions,
  TransactionManagerTimeout
>('transaction-manager', {
  initial: () => ({ state: 'init', prepared: {} }),
  persistent: ['state'],
  boot(tm, ctx) {
    if (tm.state === 'init') ctx.after(ctx.options.abortAfter ?? [ms(100), ms(200)], 'abort')
  },
  on: {
    prepared(tm, _message, ctx) {
      if (tm.state !== 'init') return
      tm.prepared[ctx.from] = true
      if (ctx.options.resourceManagers.every((id) => tm.prepared[id]))
        ctx.after(ctx.options.commitAfter ?? [ms(1), ms(5)], 'commit')
    },
  },
  steady: ['commit', 'abort'],
  timeout: {
    commit: (tm, ctx) => decide(tm, 'commit', ctx),
    abort: (tm, ctx) => decide(tm, 'abort', ctx),
  },
})

/**
 * A transaction manager node. It commits once all resource managers are prepared, or aborts on a
 * timeout.
 */
export const transactionManager = withOptionChecks(
  transactionManagerNode,
  'transactionManager()',
  { resourceManagers: is.names(), abortAfter: checkDelay, commitAfter: checkDelay },
  ['resourceManagers'],
)

function decide(
  tm: TransactionManager,
  decision: 'commit' | 'abort',
  ctx: Context<TransactionCommitMessage, TransactionManagerOptions, TransactionManagerTimeout>,
): void {
  tm.state = decision === 'commit' ? 'committed' : 'aborted'
  ctx.cancel('commit')
  ctx.cancel('abort')
  ctx.broadcast({ type: decision }, ctx.options.resourceManagers)
}

/** TCConsistent (§2): no resource manager has aborted where another has committed. */
export const transactionCommitConsistency = always('consistency', resourceManager, (managers) => {
  const has = (state: ResourceManager['state']) =>
    managers.some((manager) => manager.state === state)
  return !(has('committed') && has('aborted'))
})
