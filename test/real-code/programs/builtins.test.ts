import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, it } from 'vitest'
import { minutes, scenario } from '../../../src/engine.ts'
import { program } from '../../../src/entries/host.ts'
import { emptyFolder, runAndGetOutput } from './inline-programs.ts'

// A program imitates the same release on every host, so an older host is no reference.
const referenceNode = process.env.LIGHTCONE_REFERENCE_NODE ?? process.execPath

const files = readdirSync('test/real-code/programs', { recursive: true, encoding: 'utf8' }).filter(
  (file) => file.endsWith('.node.mjs'),
)

it.each(files)(
  '%s prints the same in the simulator as in Node, run after run',
  { tags: 'slow' },
  (file) => {
    const path = resolve('test/real-code/programs', file)
    const [args, env, stdin] = [['--port=7'], { GIVEN: 'yes', TZ: 'UTC' }, 'one\r\n\ntwo é']
    const real = execFileSync(referenceNode, ['--no-warnings', path, ...args], {
      cwd: emptyFolder(),
      env,
      input: stdin,
      encoding: 'utf8',
      timeout: 100_000,
    })
    expect(real).not.toContain('the case threw')
    const world = scenario({
      title: file,
      nodes: { n1: program(path, { args, env, stdin }) },
      until: minutes(1),
    })
    for (const seed of [1, 2])
      expect(runAndGetOutput(world, seed)).toEqual(real.trimEnd().split('\n'))
  },
)
