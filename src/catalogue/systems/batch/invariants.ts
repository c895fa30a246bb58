// White-box invariants that MapReduce and Spark share. Each fails when its rule is first broken,
// whether or not a result turns out wrong. They read a whole node per event, so their cost grows
// with the number of tasks.

import { sortBy, sumBy } from '../../../simulator/data/collections.ts'
import type { NodeId, NodeKind } from '../../../simulator/node/context.ts'
import { alwaysStep } from '../../../simulator/properties/always-step.ts'
import {
  type CheckResult,
  filterByKind,
  type NodeView,
  type Property,
  type WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { AttemptId } from '../../protocols/scheduling/state.ts'
import type { HdfsMessage } from '../hdfs/messages.ts'
import { nameNode } from '../hdfs/name-node/name-node.ts'
import { findEntry } from '../hdfs/name-node/namespace.ts'
import type { BatchMaster } from './master-state.ts'
import type { BatchMessage, BatchTask, Report } from './messages.ts'
import type { BatchWorker } from './worker-state.ts'

/** The NameNode of the highest epoch, if it is the Active: it has every acknowledged edit. */
function findNewestActive(nodes: WatchedNodes) {
  const [newest] = sortBy(filterByKind(nodes, nameNode), ({ state }) => -state.epoch)
  return newest?.state.role === 'active' ? newest.state : undefined
}

/** An attempt that writes a file, as its messages show it. */
interface Writer {
  readonly id: AttemptId
  readonly temporary: string
  readonly path: string
  mayCommit: boolean
  isRenamed: boolean
}

/**
 * An attempt writes a private file, renames it only with permission, and succeeds only once that is
 * done. The permission passes to another attempt only after the first is lost and its files are
 * deleted, the temporary one first.
 */
function commitsAreFenced(master: NodeKind<BatchMaster>): Property {
  return createSendProperty<BatchMessage | HdfsMessage>(
    'commits are exclusive and fenced',
    [master, nameNode],
    (nodes) => {
      const writers = new Map<AttemptId, Writer>()
      const writersByPath = new Map<string, Writer>()
      /** By the part's path without its attempt. */
      const committers = new Map<string, Writer>()
      /** By HDFS client and call id. */
      const renames = new Map<string, Writer>()
      const [masterView] = filterByKind(nodes, master)

      function exists(path: string): boolean {
        const active = findNewestActive(nodes)
        return active !== undefined && findEntry(active.namespace.root, path) !== undefined
      }

      function checkPermission(writer: Writer): CheckResult {
        const task = writer.path.slice(0, writer.path.lastIndexOf('-'))
        const previous = committers.get(task) ?? writer
        committers.set(task, writer)
        writer.mayCommit = true
        if (previous === writer) return true
        const left = [previous.temporary, previous.path].find(exists)
        return left === undefined || `${writer.id} may commit while ${left} exists`
      }

      function checkDeletion({ id, temporary }: Writer, path: string): CheckResult {
        if (id in masterView!.state.scheduler.attempts)
          return `${path} of the live ${id} is deleted`
        return path === temporary || !exists(temporary) || `${path} is deleted before ${temporary}`
      }

      return {
        onMessage({ from, message }) {
          if (message.type === 'launch') {
            const { output } = message.task as BatchTask
            if (output.to !== 'file') return true
            const writer = { ...output, id: message.attempt, mayCommit: false, isRenamed: false }
            writers.set(writer.id, writer)
            writersByPath.set(writer.temporary, writer).set(writer.path, writer)
            return writer.temporary !== writer.path || `${writer.id} writes ${writer.path} in place`
          }
          if (message.type === 'canCommit') return checkPermission(writers.get(message.attempt)!)
          if (message.type === 'statusUpdate') {
            const writer = writers.get(message.attempt)
            if (!writer || (message.report as Report<unknown>).type !== 'succeeded') return null
            return writer.isRenamed || `${writer.id} succeeds without having renamed its file`
          }
          if (message.type === 'nameNodeReply' && message.result?.type === 'done') {
            const writer = renames.get(`${message.client} ${message.id}`)
            if (writer) writer.isRenamed = true
          }
          if (message.type !== 'nameNodeCall' || !('path' in message.call)) return null
          const { type, path } = message.call
          const writer = writersByPath.get(path)
          if (writer === undefined) return null
          if (type === 'delete' && from === masterView!.id) return checkDeletion(writer, path)
          if (type !== 'rename') return null
          renames.set(`${message.client} ${message.id}`, writer)
          return writer.mayCommit || `${writer.id} renames its file without permission`
        },
      }
    },
  )
}

/** Every job has at most one outcome, which survives a crash of the master. */
function outcomesAreFinal(master: NodeKind<BatchMaster>): Property {
  return alwaysStep(
    'each job ends once',
    master,
    ({ outcomes }) => outcomes.length,
    (before, after, { id, state: { outcomes } }) => {
      if (after <= before) return after === before || `${id} has lost the outcome of a job`
      return new Set(outcomes.map(({ job }) => job)).size === after || 'a job has two outcomes'
    },
  )
}

function checkWorker(
  id: NodeId,
  { master, attempts, cache }: BatchWorker,
  size: number,
): CheckResult {
  if (master === null && Object.keys({ ...attempts, ...cache }).length > 0)
    return `${id} keeps attempts or cached partitions after it has lost its master`
  for (const [attempt, { phase, chunks, missing }] of Object.entries(attempts))
    if (phase === 'reading' && missing !== chunks.filter((chunk) => chunk === null).length)
      return `${id} miscounts the missing inputs of ${attempt}`
  let total = 0
  for (const [name, { bytes, chunks }] of Object.entries(cache)) {
    if (bytes !== sumBy(Object.values(chunks), (chunk) => chunk.bytes))
      return `${id} miscounts the cached bytes of ${name}`
    total += bytes
  }
  return total <= size || `${id} caches ${total} bytes, more than ${size}`
}

/**
 * A worker stores map output before it reports it, reports failed fetches only for missing input,
 * and keeps accurate counters.
 */
function workersAreConsistent(worker: NodeKind<BatchWorker>, cacheSize: number): Property {
  return createSendProperty<BatchMessage>('workers are consistent', [worker], (nodes) => {
    const outputIds = new Map<AttemptId, string>()
    const getWorker = (id: NodeId) => nodes.find((node) => node.id === id)!.state as BatchWorker
    return {
      onChange: ({ id, state }: NodeView<BatchWorker>) => checkWorker(id, state, cacheSize),
      onMessage({ from, message }) {
        if (message.type === 'launch') {
          const { output } = message.task as BatchTask
          if (output.to === 'disk') outputIds.set(message.attempt, output.id)
        }
        if (message.type === 'fetchFailed') {
          const attempt = getWorker(from).attempts[message.attempt]
          return (
            (attempt?.phase === 'reading' &&
              message.inputs.every(({ slot }) => attempt.chunks[slot] === null)) ||
            `${from} reports a failed fetch of input that ${message.attempt} does not lack`
          )
        }
        if (message.type !== 'statusUpdate') return null
        const id = outputIds.get(message.attempt)
        if (id === undefined || (message.report as Report<unknown>).type !== 'succeeded')
          return null
        const { mapOutputs } = getWorker(from)
        return id in mapOutputs || `${from} reports the map output ${id} before it is on its disk`
      },
    }
  })
}

export function createBatchInvariants(
  master: NodeKind<BatchMaster>,
  worker: NodeKind<BatchWorker>,
  cacheSize = 0,
): Property[] {
  return shippedList('createBatchInvariants', [
    commitsAreFenced(master),
    outcomesAreFinal(master),
    workersAreConsistent(worker, cacheSize),
  ])
}

/**
 * Compares the location of a task's output with the master's other records.
 * @param isLostWithWorker whether the master must forget the output when it loses the worker.
 */
export function checkOutputLocations(
  { scheduler }: BatchMaster,
  setName: string | undefined,
  outputs: readonly ({ readonly worker: NodeId } | null)[],
  isLostWithWorker: boolean,
): CheckResult {
  const set = setName === undefined ? undefined : scheduler.sets[setName]
  for (const [index, output] of outputs.entries()) {
    if (isLostWithWorker && output !== null && !(output.worker in scheduler.workers))
      return `the output of map ${index} is expected at ${output.worker}, which is lost`
    const status = set?.tasks[index]?.status
    if (status !== undefined && (status === 'completed') !== (output !== null))
      return `task ${index} of ${setName} is ${status}, and has ${output ? 'an' : 'no'} output`
  }
  return true
}
