import { seconds } from 'lightcone'
import { program } from 'lightcone/host'

/** Returns a body that runs one program, which loads the package `process.env.VERSION`. */
export function runProgram(name, version) {
  const app = program(`./programs/${name}.cjs`, { env: { VERSION: version } })
  return async (sim) => {
    sim.node('app', app)
    await sim.sleep(seconds(30))
  }
}
