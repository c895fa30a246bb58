/** `npm run bench -- [name] [arguments]`: runs one benchmark; without a name, `speed`. */
import { spawnSync } from 'node:child_process'

/** Arguments of `node`. */
type Command = readonly string[]

const install = (folder: string, ...flags: string[]): Command => [
  process.env.npm_execpath!,
  'ci',
  '--prefix',
  folder,
  '--ignore-scripts',
  ...flags,
]
const script = (name: string): Command => [
  '--import=./config/register-source-hooks.mjs',
  `bench/${name}.ts`,
]

const benchmarks: Record<string, { readonly prepare?: Command; readonly run: Command }> = {
  speed: { run: script('speed') },
  await: { run: ['bench/await.mjs'] },
  'big-data': { run: script('big-data') },
  bugs: { run: script('bugs') },
  commit: { run: script('commit') },
  conformance: { run: script('conformance') },
  consensus: { run: script('consensus') },
  databases: {
    prepare: install('test/environments/servers', '--omit=dev'),
    run: ['test/environments/servers/benchmark.mjs'],
  },
  external: { run: ['bench/external/main.mjs'] },
  growth: { run: script('growth') },
  history: { prepare: install('bench/history'), run: ['bench/history/main.js'] },
  jobs: { prepare: install('test/environments/servers', '--omit=dev'), run: ['bench/jobs.mjs'] },
  locks: { run: script('locks') },
  races: { run: ['bench/races/main.mjs'] },
  replication: { run: script('replication') },
  saved: { run: script('saved') },
  search: { run: script('search-scores') },
  services: {
    prepare: install('test/environments/services'),
    run: ['test/environments/services/benchmark.mjs'],
  },
  'set-up': { prepare: install('test/environments/servers', '--omit=dev'), run: script('set-up') },
  sqlite: {
    prepare: install('test/environments/sqlite'),
    run: ['test/environments/sqlite/benchmark.mjs'],
  },
  steps: { run: script('steps') },
  'store-cost': { run: script('stores/cost') },
  stores: { run: ['bench/stores/main.mjs'] },
}

function execute(command: Command): void {
  const { status } = spawnSync(process.execPath, command, { stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}

const args = process.argv.slice(2)
const name = Object.hasOwn(benchmarks, args[0] ?? '') ? args.shift()! : 'speed'
const { prepare, run } = benchmarks[name]!
if (prepare !== undefined) execute(prepare)
execute([...run, ...args])
