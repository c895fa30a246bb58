// Runs in a user's project and prints the deep hashes of scenario files, by path.
import * as lightcone from 'lightcone'

const [loader, seeds, ...paths] = process.argv.slice(2)
const { createJiti } = await import(loader)
const jiti = createJiti(import.meta.url, { virtualModules: { lightcone } })
const hashes = {}
for (const path of paths) {
  const scenario = await jiti.import(path, { default: true })
  hashes[path] = Array.from(
    { length: Number(seeds) },
    (_, index) => lightcone.simulate(scenario, { seed: index + 1, deepHash: true }).hash,
  )
}
console.log(JSON.stringify(hashes))
