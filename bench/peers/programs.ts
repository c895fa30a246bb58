import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Unavailable } from '../cases/programs.ts'
import { commandLine, project } from '../project.ts'

/** A command that prints how much work it did. */
export interface Program {
  readonly command: readonly string[]
  /** Extracts that number from the output. By default it is on a line of its own. */
  readonly count?: RegExp
  /** The expected exit code, by default 0. */
  readonly exitCode?: number
}

/**
 * Builds a program for these arguments.
 * @throws Unavailable if a required tool is missing.
 */
export type Build = (args: readonly string[]) => Program

/** Where the peers' programs are built. It is cached, because Rust builds take minutes. */
export const buildFolder = resolve('node_modules/.cache/peers')

/** A script in `lightcone/` that imports the project's package. */
export function inLightcone(name: string): Build {
  return (args) => {
    // Bundling compiles the scenarios that the script imports.
    const output = join(project, `${name}.mjs`)
    const options = ['--config', 'bench/peers/lightcone/bundle.config.mjs', '--file', output]
    runTool('npx', ['rolldown', ...options, '--input', `bench/peers/lightcone/${name}.mjs`], '.')
    return { command: [process.execPath, output, ...args] }
  }
}

/** `lightcone run` on a scenario in `lightcone/`. The only argument is the number of seeds. */
export function inCommandLine(name: string): Build {
  return ([seeds]) => {
    const [node, file] = inLightcone(name)([]).command
    const flags = ['--seeds', seeds!, '--jobs', '1', '--no-corpus']
    return { command: [node!, commandLine, 'run', file!, ...flags], count: /(\d+) seeds/ }
  }
}

export function inRust(name: string): Build {
  return (args) => {
    const folder = copyToBuildFolder('rust')
    runTool('cargo', ['build', '--release', '--bin', name], folder, {
      RUSTFLAGS: '--cfg madsim',
      CARGO_TARGET_DIR: 'target',
    })
    return { command: [join(folder, 'target/release', name), ...args] }
  }
}

export const inPorcupine: Build = (args) => {
  const folder = copyToBuildFolder('porcupine')
  runTool('go', ['build', '-buildvcs=false', '-o', 'check'], folder)
  return { command: ['env', 'GOMAXPROCS=1', join(folder, 'check'), ...args] }
}

export const inSpin: Build = ([managers]) => {
  const folder = copyToBuildFolder('spin')
  runTool('spin', ['-a', `-DN=${managers}`, 'two-phase-commit.pml'], folder)
  runTool(
    'gcc',
    ['-O2', '-DSAFETY', '-DNOREDUCE', '-DMEMLIM=4000', '-w', '-o', 'pan', 'pan.c'],
    folder,
  )
  // A hash table of 2²¹ slots was the fastest of those tried.
  return { command: [join(folder, 'pan'), '-m1000', '-w21'], count: /(\d+) states, stored/ }
}

/**
 * CPU time of a whole process in seconds.
 * @throws Error unless it reports exactly `expected` units of work.
 */
export function measureCpuTime(program: Program, expected: number): number {
  const { command, count = /^(\d+)$/m, exitCode = 0 } = program
  const { status, stdout, stderr } = spawnSync(
    'bash',
    ['-c', `"$@"; [ $? = ${exitCode} ] && times`, 'bash', ...command],
    {
      cwd: project,
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C', FORCE_COLOR: '0' },
    },
  )
  if (status !== 0 || Number(count.exec(stdout)?.[1]) !== expected)
    throw new Error(`Expected ${command.join(' ')} to count ${expected}, got:\n${stdout}${stderr}`)
  return parseCpuSeconds(stdout.trim().split('\n').at(-1)!)
}

/** Sums the user and system time in a line of bash's `times`, such as `0m1.234s 0m0.056s`. */
function parseCpuSeconds(times: string): number {
  let sum = 0
  for (const [, minutes, seconds] of times.matchAll(/(\d+)m([\d.]+)s/g))
    sum += Number(minutes) * 60 + Number(seconds)
  return sum
}

function copyToBuildFolder(name: string): string {
  const folder = join(buildFolder, name)
  cpSync(`bench/peers/${name}`, folder, { recursive: true, preserveTimestamps: true })
  return folder
}

function runTool(tool: string, args: readonly string[], cwd: string, env = {}): void {
  try {
    execFileSync(tool, args, { cwd, env: { ...process.env, ...env }, stdio: 'pipe' })
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ENOENT'
      ? new Unavailable(`no ${tool} here`)
      : error
  }
}
