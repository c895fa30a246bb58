import { type SpawnSyncReturns, spawnSync } from 'node:child_process'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

interface ScriptOptions {
  /** A module that runs before lightcone is loaded. */
  readonly before?: string
  readonly flags?: readonly string[]
}

/** Runs the body of an inline test twice, in a process of its own. */
export function runInlineScript(
  body: string,
  { before = '', flags = [] }: ScriptOptions,
): SpawnSyncReturns<string> {
  const project = new BuiltCommand()
  try {
    project.link('node_modules/lightcone', builtPackage())
    project.write('before.mjs', before)
    project.write(
      'test.mjs',
      `import './before.mjs'
import assert from 'node:assert'
import http from 'node:http'
import { simulated } from 'lightcone/inline'
for (const seed of [1, 2]) await simulated({ seeds: [seed, seed] }, async (sim) => { ${body} })`,
    )
    const options = { cwd: project.folder, encoding: 'utf8' } as const
    return spawnSync(process.execPath, [...flags, 'test.mjs'], options)
  } finally {
    project.remove()
  }
}
