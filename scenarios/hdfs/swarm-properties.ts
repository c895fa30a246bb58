/** Properties that hold for the workload of the swarm test, but not for every scenario. */
import { type History, type Property, traceProperty } from 'lightcone'
import {
  type DataNode,
  dataNode,
  type HdfsAnswer,
  type HdfsRequest,
  type NameNode,
  nameNode,
} from 'lightcone/hdfs'

export const archive = ['a', 'b', 'c', 'd']

type HdfsHistory = History<HdfsRequest, HdfsAnswer>

function checkUnsharedFiles(history: HdfsHistory): string | true {
  const contents = new Map<string, readonly unknown[]>([['/archive', archive]])
  /** Paths on which a request was interrupted, so that its effect is unknown. */
  const unknown = new Set<string>()
  for (const { process, input, output } of history) {
    if (!('path' in input) || input.path.startsWith('/logs')) continue
    const { type, path } = input
    const why = output?.type === 'refused' ? output.why : null
    const isInterrupted = output === undefined || why === 'leaseLost' || why === 'pipelineFailed'
    if (isInterrupted && type !== 'read') unknown.add(path)
    if (unknown.has(path) && type === 'rename') unknown.add(input.to)
    if (unknown.has(path) || output === undefined || why === 'blockMissing') continue
    const expected = type === 'put' || contents.has(path) ? null : 'notFound'
    const isCorrect =
      why === expected &&
      (output.type !== 'records' || `${output.records}` === `${contents.get(path)}`)
    if (!isCorrect) return `the ${type} of ${path} by ${process} returns ${JSON.stringify(output)}`
    if (why !== null) continue
    if (type === 'put') contents.set(path, input.records)
    if (type === 'rename') contents.set(input.to, contents.get(path)!)
    if (type === 'rename' || type === 'delete') contents.delete(path)
  }
  return true
}

/** Outside `/logs` each file has one user, so its requests behave as on a local file system. */
export const unsharedFilesAreIntact = traceProperty('unshared files are intact', {
  memory: () => ({}),
  atEnd: (_memory, { history }) => checkUnsharedFiles(history as HdfsHistory),
})

const recoveryNotes = [
  'a pipeline breaks',
  'a block is recovered',
  'a lease is recovered',
  'a DataNode is declared dead',
  'a Standby takes over',
  'an Active loses the journal',
]

/** Without faults no timeout expires. */
export const nothingIsRecovered = (isFaultless: boolean) =>
  traceProperty('nothing is recovered without a fault', {
    memory: () => ({}),
    atEnd(_memory, { notes }) {
      if (!isFaultless) return true
      const note = recoveryNotes.find((label) => notes.has(label))
      return note === undefined || `${note}, though nothing has failed`
    },
  })

const failures = ['pipelineFailed', 'blockMissing', 'leaseLost']

/**
 * No request that begins at `time` or later fails for lack of DataNodes or of its lease, unless
 * another client has taken that lease. The last block of an open file may be unreadable while it is
 * recovered, so reads of the logs count only from `recoveredAt`.
 */
export const requestsSucceedFrom = (time: number, recoveredAt: number) =>
  traceProperty('requests succeed when enough nodes are up', {
    memory: () => ({}),
    atEnd(_memory, { history }) {
      const operations = history as HdfsHistory
      const isLeaseTaken = (path: string, before: number) =>
        operations.some(
          ({ input, invoked }) =>
            input.type === 'recoverLease' && input.path === path && invoked < before,
        )
      for (const { process, input, output, invokedAt, returned } of operations) {
        if (output?.type !== 'refused' || !failures.includes(output.why) || !('path' in input))
          continue
        if (output.why === 'leaseLost' && isLeaseTaken(input.path, returned!)) continue
        const readsLog = input.type === 'read' && input.path.startsWith('/logs')
        if (invokedAt! >= (readsLog ? recoveredAt : time))
          return `the ${input.type} of ${process} is refused with '${output.why}'`
      }
      return true
    },
  })

function findLeftover(active: NameNode, id: string, state: DataNode): string | null {
  const { blocks, files, excluded } = active.namespace
  const [busy] = Object.keys({ ...state.receivers, ...state.recoveries, ...state.temporary })
  if (busy !== undefined) return `${id} is still working on ${busy}`
  const listed = Object.keys(active.dataNodes[id]?.blocks ?? {}).sort()
  if (`${listed}` !== `${Object.keys(state.replicas).sort()}`)
    return `the Active lists ${listed} for ${id}, which has ${Object.keys(state.replicas)}`
  const inService = Object.keys(active.dataNodes).filter((node) => !excluded[node]).length
  for (const [block, { generationStamp, isCorrupt }] of Object.entries(state.replicas)) {
    if (!(block in blocks)) return `${id} keeps the deleted ${block}`
    const isBad = isCorrupt || generationStamp !== blocks[block]!.generationStamp
    if (isBad && files[blocks[block]!.file]!.replication <= inService)
      return `${id} keeps a stale or corrupt replica of ${block}`
  }
  const canRelease = Object.values(files).every(({ replication }) => replication <= inService)
  return excluded[id] && canRelease && !active.dataNodes[id]?.isDecommissioned
    ? `${id} is never decommissioned`
    : null
}

/** In the end the Active knows every disk, and no useless replica or unfinished work remains. */
export const nothingIsLeftBehind: Property = {
  name: 'nothing is left behind',
  type: 'eventually',
  kinds: [],
  monitor: (nodes) => ({
    ended({ isCutShort }) {
      const active = nodes
        .flatMap(({ kind, state }) => (kind === nameNode.kind ? [state as NameNode] : []))
        .find(({ role }) => role === 'active')
      if (isCutShort || active === undefined) return null
      const leftovers = nodes.map(({ id, kind, state }) =>
        kind === dataNode.kind ? findLeftover(active, id, state as DataNode) : null,
      )
      return leftovers.find((leftover) => leftover !== null) ?? null
    },
    exercised: () => 1,
  }),
}
