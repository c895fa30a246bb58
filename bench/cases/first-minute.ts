import { cpSync, mkdtempSync } from 'node:fs'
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

/** CPU nanoseconds per seed of `lightcone run` on a user's Raft, with start-up but no further runs. */
export function measureUserRaftSeed(seeds: string): number {
  const count = Number(seeds)
  const program = inCommandLine('user-raft')([seeds])
  const command = [...program.command, '--strategy', 'random']
  return (1e9 * measureCpuTime({ ...program, command }, count)) / count
}

/** CPU nanoseconds of `lightcone run` until it has reported and saved a frequent bug, start-up included. */
export function measureFirstFailure(flags: readonly string[]): number {
  const file = join(project, 'forgetful-raft.mjs')
  cpSync('bench/programs/forgetful-raft.mjs', file)
  const command = createRunCommand(file, [
    '--corpus',
    mkdtempSync(join(project, 'corpus-')),
    ...flags,
  ])
  return 1e9 * measureCpuTime({ command, count: /, seed (\d+):/, exitCode: 1 }, 9)
}

/** CPU nanoseconds of `lightcone run` for 100 seeds of Raft that pass, without further runs. */
export function measurePass(flags: readonly string[]): number {
  const command = createRunCommand('raft/swarm-test', [
    '--no-corpus',
    '--strategy',
    'random',
    ...flags,
  ])
  return 1e9 * measureCpuTime({ command, count: /(\d+) seeds/ }, 100)
}

function createRunCommand(scenario: string, flags: readonly string[]): string[] {
  return [process.execPath, commandLine, 'run', scenario, '--jobs', '1', ...flags]
}
