import { once } from 'node:events'
import type { MessagePort } from 'node:worker_threads'
import { activities, during } from '../../kernel/activity.ts'
import type { VerifyBounds } from '../../simulation/verify-bounds.ts'
import type { Command, Invitation } from '../../verify/shards/exchange.ts'
import type { Reductions } from '../../verify/states/transition-system.ts'
import { searchOf } from '../../verify/verify.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { type ThreadTask, threadWork } from '../threads/thread-task.ts'
import { postReply } from '../verify/shard-link.ts'
import { sharedMemory } from '../verify/shared-memory.ts'

export interface ShardTask {
  readonly file: ScenarioFile
  readonly seed: string
  readonly bounds: VerifyBounds
  readonly reductions: Reductions
  /** Where it is told what to do. */
  readonly link: MessagePort
}

/** Holds a shard of a search, and does with it what it is told until the thread is ended. */
export default threadWork(async (task: ShardTask & ThreadTask): Promise<never> => {
  const { file, seed, bounds, reductions, link, pulse } = task
  const scenario = await loadScenario(file)
  const vitals = new Int32Array(pulse)
  const next = async () => ((await once(link, 'message')) as [unknown])[0]
  const { shard } = searchOf(scenario, { seed, bounds, reductions, vitals })
  const first = next()
  link.postMessage('ready')
  shard.join((await first) as Invitation, sharedMemory)
  for (;;) {
    const command = (await next()) as Command
    postReply(
      link,
      during(activities.events, () => shard.obey(command)),
    )
  }
})
