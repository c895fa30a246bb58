import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

/** Thrown when a figure cannot be measured on this machine. */
export class Unavailable extends Error {}

/** A program's wall-clock time in ns. */
function measureWallTime(program: string, args: readonly string[]): number {
  const begin = process.hrtime.bigint()
  execFileSync(program, args, { stdio: 'ignore' })
  return Number(process.hrtime.bigint() - begin)
}

/** Times a Raft campaign with the built command line. */
export function campaign(seeds: string, jobs: string): number {
  if (!existsSync('dist/cli/main.js')) throw new Unavailable('dist is not built: npm run build')
  const scenarios = 'scenarios/raft/leader-crashes.ts'
  return measureWallTime(process.execPath, [
    'dist/cli/main.js',
    'run',
    scenarios,
    '--seeds',
    seeds,
    '--jobs',
    jobs,
  ])
}

/** Times the model checking of a scenario in `bench/searches` with the built command line. */
export function parallelSearch(name: string, jobs: string): number {
  if (!existsSync('dist/cli/main.js')) throw new Unavailable('dist is not built: npm run build')
  return measureWallTime(process.execPath, [
    'dist/cli/main.js',
    'verify',
    `bench/searches/${name}.ts`,
    '--jobs',
    jobs,
  ])
}

/**
 * Ping-pong of 50 pairs in the style of SimPy's manuals: a store per player and a process per
 * message in flight. Supports both SimPy 2 (Debian) and SimPy 3 or 4, whose APIs differ.
 */
const pingPong = `
import time
hits = 0
try:
    import simpy
    env = simpy.Environment()
    stores = [simpy.Store(env) for _ in range(100)]
    def ball(store):
        yield env.timeout(1)
        store.put('ball')
    def deliver(store):
        env.process(ball(store))
    def player(own, other, serves):
        global hits
        if serves:
            deliver(other)
        while True:
            yield own.get()
            hits += 1
            deliver(other)
    def play(own, other, serves):
        env.process(player(own, other, serves))
    def run(until):
        env.run(until=until)
except ImportError:
    from SimPy.Simulation import Simulation, Process, Store, hold, put, get
    env = Simulation()
    env.initialize()
    stores = [Store(sim=env) for _ in range(100)]
    class Ball(Process):
        def fly(self, store):
            yield hold, self, 1
            yield put, self, store, ['ball']
    def deliver(store):
        ball = Ball(sim=env)
        env.activate(ball, ball.fly(store))
    class Player(Process):
        def play(self, own, other, serves):
            global hits
            if serves:
                deliver(other)
            while True:
                yield get, self, own, 1
                hits += 1
                deliver(other)
    def play(own, other, serves):
        player = Player(sim=env)
        env.activate(player, player.play(own, other, serves))
    def run(until):
        env.simulate(until=until)
for pair in range(50):
    a, b = stores[2 * pair], stores[2 * pair + 1]
    play(a, b, True)
    play(b, a, False)
begin = time.process_time()
run(2000)
took = time.process_time() - begin
assert hits > 99000, hits
print(took * 1e9 / hits)
`

/** Ping-pong in whichever version of SimPy is installed (python3-simpy on Debian). */
export function pingPongInSimPy(): number {
  // Try the system Python first, because Debian's packages are installed for it.
  for (const python of ['/usr/bin/python3', 'python3']) {
    const { status, stdout } = spawnSync(python, ['-c', pingPong], { encoding: 'utf8' })
    if (status === 0) return Number(stdout)
  }
  throw new Unavailable('no SimPy here: apt-get install python3-simpy')
}
