import { scenario } from 'lightcone'
import { eachTaskCountsOnce } from 'lightcone/mapreduce'
import { dyingWorker } from '../dying-worker.ts'

const { hadoop, world } = dyingWorker({ bug: 'counts-every-attempt' })

export default scenario({
  title: 'A map re-runs after its output is lost, and its records are counted twice',
  ...world,
  violates: [eachTaskCountsOnce(hadoop)],
})
