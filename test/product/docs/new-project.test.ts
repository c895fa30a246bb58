import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { extractFiles, readManual } from './pages.ts'

const pages = readManual()

/** The pages that a newcomer copies from, and that need no further package. */
const firstPages = ['README.md', 'docs/test-a-protocol.md', 'docs/recipes/scripted-interleaving.md']

const tableOfLogs = `
import { always, cluster, eventually, eventuallyAlways, later, scenario, sometimes } from 'lightcone'
import { multiPaxos } from 'lightcone/paxos'
import { raft } from 'lightcone/raft'

for (const server of Object.values({ raft, multiPaxos }))
  scenario({
    title: 'Either log',
    nodes: { ...cluster(3, server({ snapshotThreshold: 5 })), spare: later(server()) },
    until: 1,
    holds: [
      always('a', server, ([{ replica }], [node]) => replica === node?.state.replica),
      eventually('b', server, (all) => all.every(({ replica }) => replica.machine !== null)),
      eventuallyAlways('c', server, ([{ replica }]) => replica.machine !== null),
      // @ts-expect-error Only Raft has terms.
      always('d', server, ([{ currentTerm }]) => currentTerm > 0),
    ],
    reaches: [sometimes('e', server, ([{ replica }]) => replica.machine !== null)],
  })
`

test('examples, and a table of both logs, compile after tsc --init', { tags: 'slow' }, () => {
  expect(pages.find(({ path }) => path === 'docs/start.md')!.text).toMatch(/^npx tsc --init +#/m)
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  for (const path of ['node_modules/vitest', 'node_modules/fast-check']) project.link(path, path)
  project.write('package.json', '{ "type": "module" }')
  project.write('table.ts', tableOfLogs)
  for (const [index, path] of firstPages.entries())
    for (const { name, text } of extractFiles(pages.find((page) => page.path === path)!))
      project.write(`page${index}/${name}`, text)
  const tsc = (flag: string) =>
    spawnSync(process.execPath, [resolve('node_modules/typescript/bin/tsc'), flag], {
      cwd: project.folder,
      encoding: 'utf8',
    })
  expect(tsc('--init').status).toBe(0)
  expect(tsc('--noEmit')).toMatchObject({ status: 0, stdout: '' })
})
