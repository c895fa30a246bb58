import { once } from 'node:events'
import { isMainThread, type MessagePort } from 'node:worker_threads'
import type { JoinRequest, ShardCommand } from '../../../search/verify/shards/protocol.ts'
import { createShardedSearch } from '../../../search/verify/verify.ts'
import { activities, runAsActivity } from '../../../simulator/kernel/activity.ts'
import { defineScenarioWorker, type ScenarioTask } from '../threads/worker-task.ts'
import type { SearchSettings } from '../verify/parallel-search.ts'
import { postReply, sharedMemory } from '../verify/shard-link.ts'

export interface ShardTask extends ScenarioTask {
  readonly search: SearchSettings
  /** The port on which the coordinator sends commands. */
  readonly link: MessagePort
}

/**
 * Holds one shard of a model-checking search and executes the coordinator's commands until the
 * thread is terminated.
 */
export default defineScenarioWorker<ShardTask, null>(async (scenario, task) => {
  // The scenario does not work in a worker, so the search starts again without shards.
  if (isMainThread) return null
  const { search, link } = task
  const nextMessage = async () => ((await once(link, 'message')) as [unknown])[0]
  const { shard } = createShardedSearch(scenario, search)
  const joinRequest = nextMessage()
  link.postMessage('ready')
  shard.join((await joinRequest) as JoinRequest, sharedMemory)
  for (;;) {
    const command = (await nextMessage()) as ShardCommand
    postReply(
      link,
      runAsActivity(activities.events, () => shard.execute(command)),
    )
  }
})
