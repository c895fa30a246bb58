import { each } from '../../checkers/each.ts'
import { eventually } from '../../checkers/eventually.ts'
import type { Property, WatchedNodes } from '../../checkers/property.ts'
import type { NodeKind } from '../../node/context.ts'
import { contentsOf, filesAt } from '../hdfs/contents.ts'
import { dataNode } from '../hdfs/data-node/data-node.ts'
import type { DataNode } from '../hdfs/data-node/state.ts'
import { nameNode } from '../hdfs/name-node/name-node.ts'
import type { NameNode } from '../hdfs/name-node/state.ts'
import type { BatchMaster } from './master-state.ts'
import type { Records } from './records.ts'

function statesOf<State>(nodes: WatchedNodes, { kind }: NodeKind<unknown>): State[] {
  return nodes.filter((node) => node.kind === kind).map(({ state }) => state as State)
}

/** The files of a directory as HDFS has them, with the records of each: `null` where all replicas of a block are gone. */
export function partsAt(nodes: WatchedNodes, path: string): { path: string; records: Records | null }[] {
  const knowing = statesOf<NameNode>(nodes, nameNode).find((state) => filesAt(state, path).length > 0)
  if (knowing === undefined) return []
  const dataNodes = statesOf<DataNode>(nodes, dataNode)
  return filesAt(knowing, path).map((file) => ({ path: file, records: contentsOf(knowing, dataNodes, file) }))
}

/**
 * A property of each item of a list to which a master adds. An item waits to be judged while no NameNode knows the output that it
 * has committed, as one that is down does not; at the end of the run it is judged as long as all NameNodes are up.
 */
export function ofEach<State, Item>(
  name: string,
  master: NodeKind<State>,
  items: { listOf(state: State): readonly Item[]; outputOf?(item: Item): string | null },
  newJudge: (nodes: WatchedNodes) => (item: Item, state: State) => string | null,
): Property {
  return {
    name,
    type: 'always',
    kinds: [master.kind],
    monitor(nodes) {
      const judge = newJudge(nodes)
      let judged = 0
      function look(state: State, isLastChance: boolean): string | null {
        for (const list = items.listOf(state); judged < list.length; ) {
          const output = items.outputOf?.(list[judged]!) ?? null
          if (output !== null && !isLastChance && partsAt(nodes, output).length === 0) break
          const wrong = judge(list[judged++]!, state)
          if (wrong !== null) return wrong
        }
        return null
      }
      return {
        changed: ({ state }) => look(state as State, false),
        ended() {
          const [state] = statesOf<State>(nodes, master)
          return state === undefined
            ? null
            : look(
                state,
                nodes.every(({ kind, up }) => up || kind !== nameNode.kind),
              )
        },
        exercised: () => judged,
      }
    },
  }
}

/** What is wrong with an output that has parts of two attempts of one task. */
export function doubleCommitAt(nodes: WatchedNodes, output: string | null): string | null {
  const paths = output === null ? [] : partsAt(nodes, output).map(({ path }) => path)
  const taskOf = (path = '') => path.slice(0, path.lastIndexOf('-'))
  const at = paths.findIndex((path, index) => taskOf(path) === taskOf(paths[index + 1]))
  return at < 0 ? null : `both ${paths[at]} and ${paths[at + 1]} are committed`
}

export function allSucceed(name: string, master: NodeKind<BatchMaster>): Property {
  return eventually(
    name,
    master,
    each(({ outcomes, jobCount, scheduler: { trouble } }) => {
      if (outcomes.length < jobCount)
        return `${jobCount - outcomes.length} of ${jobCount} did not end${trouble === null ? '' : `; the last trouble was with ${trouble}`}`
      const failed = outcomes.find(({ error }) => error !== null)
      return failed === undefined || `${failed.name} has failed: ${failed.error}`
    }),
  )
}
