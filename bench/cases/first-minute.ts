import { join } from 'node:path'
import { inCommandLine, measureCpuTime } from '../peers/programs.ts'
import { commandLine, project } from '../project.ts'
import { runScript } from './programs.ts'

/** CPU nanoseconds of `lightcone demo`, with all its threads. */
export function measureDemo(): number {
  const flags = ['--no-open', '--report', join(project, 'demo.html')]
  const command = [process.execPath, commandLine, 'demo', ...flags]
  return 1e9 * measureCpuTime({ command, count: /Run (\d+) seeds/ }, 100)
}

/** CPU nanoseconds for an inline test to find, shrink and explain a failure in a fixed list. */
export function measureShrinking(operations: string): number {
  return runScript('fixed-list.mjs', operations)
}

/** CPU nanoseconds per seed of `lightcone run` on a user's Raft, start-up included. */
export function measureUserRaftSeed(seeds: string): number {
  const count = Number(seeds)
  return (1e9 * measureCpuTime(inCommandLine('user-raft')([seeds]), count)) / count
}
