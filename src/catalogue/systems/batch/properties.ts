// Building blocks for the properties of MapReduce and Spark.

import type { NodeKind } from '../../../simulator/node/context.ts'
import { each } from '../../../simulator/properties/each.ts'
import { eventually } from '../../../simulator/properties/eventually.ts'
import {
  filterByKind,
  type Property,
  type WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { contentsOf, filesAt } from '../hdfs/contents.ts'
import { dataNode } from '../hdfs/data-node/data-node.ts'
import { nameNode } from '../hdfs/name-node/name-node.ts'
import type { BatchMaster } from './master-state.ts'

function getStates<State>(nodes: WatchedNodes, kind: NodeKind<State>): State[] {
  return filterByKind(nodes, kind).map(({ state }) => state)
}

/**
 * The files of an HDFS directory with their records; `null` if all replicas of a block are lost.
 */
export function readOutputParts(
  nodes: WatchedNodes,
  path: string,
): { path: string; records: unknown[] | null }[] {
  const owningNameNode = getStates(nodes, nameNode).find((state) => filesAt(state, path).length > 0)
  if (owningNameNode === undefined) return []
  const dataNodes = getStates(nodes, dataNode)
  return filesAt(owningNameNode, path).map((file) => ({
    path: file,
    records: contentsOf(owningNameNode, dataNodes, file),
  }))
}

/**
 * A property that checks each item that a master appends to a list. A check is deferred while no
 * NameNode knows the item's output (for example, because it is down). At the end of the run,
 * deferred items are checked if all NameNodes are up.
 */
export function definePerItemProperty<State, Item>(
  name: string,
  master: NodeKind<State>,
  items: { getItems(state: State): readonly Item[]; getOutputPath?(item: Item): string | null },
  createChecker: (nodes: WatchedNodes) => (item: Item, state: State) => string | null,
): Property {
  return {
    name,
    type: 'always',
    kinds: [master.kind],
    monitor(nodes) {
      const check = createChecker(nodes)
      let checkedCount = 0
      function checkNewItems(state: State, isFinalCheck: boolean): string | null {
        for (const list = items.getItems(state); checkedCount < list.length;) {
          const output = items.getOutputPath?.(list[checkedCount]!) ?? null
          if (output !== null && !isFinalCheck && readOutputParts(nodes, output).length === 0) break
          const violation = check(list[checkedCount++]!, state)
          if (violation !== null) return violation
        }
        return null
      }
      return {
        changed: ({ state }) => checkNewItems(state as State, false),
        ended() {
          const [state] = getStates(nodes, master)
          return state === undefined
            ? null
            : checkNewItems(
                state,
                nodes.every(({ kind, up }) => up || kind !== nameNode.kind),
              )
        },
        // The number of checks that could have failed.
        exercised: () => checkedCount,
      }
    },
  }
}

/** Returns a violation message if an output has parts from two attempts of one task. */
export function findDoubleCommit(nodes: WatchedNodes, output: string | null): string | null {
  const paths = output === null ? [] : readOutputParts(nodes, output).map(({ path }) => path)
  const getTaskPrefix = (path = '') => path.slice(0, path.lastIndexOf('-'))
  const duplicateIndex = paths.findIndex(
    (path, index) => getTaskPrefix(path) === getTaskPrefix(paths[index + 1]),
  )
  return duplicateIndex < 0
    ? null
    : `both ${paths[duplicateIndex]} and ${paths[duplicateIndex + 1]} are committed`
}

export function createAllSucceedProperty(name: string, master: NodeKind<BatchMaster>): Property {
  return eventually(
    name,
    master,
    each(({ outcomes, jobCount, scheduler: { trouble } }) => {
      if (outcomes.length < jobCount)
        return `${jobCount - outcomes.length} of ${jobCount} did not end${trouble === null ? '' : `; the last problem was with ${trouble}`}`
      const failed = outcomes.find(({ error }) => error !== null)
      return failed === undefined || `${failed.name} has failed: ${failed.error}`
    }),
  )
}
