/** Data and machines for the scenarios of MapReduce and Spark, the same for every seed. */
import { gigabits, megabytes, Random } from 'lightcone'

export const commodityHardware = { disk: megabytes(100), card: gigabits(1), uplink: gigabits(1) }

const words = 'map key sum row job log set top run net'.split(' ')

/** Lines of five words and 20 bytes each. */
export function generateLines(count: number): string[] {
  const random = new Random('text')
  return Array.from({ length: count }, () =>
    Array.from({ length: 5 }, () => `${random.pick(words)} `).join(''),
  )
}

export const range = (count: number): number[] =>
  Array.from({ length: count }, (_, number) => number)

/** Pages with `links` random outgoing links each. */
export function generateWebGraph(pages: number, links: number): [number, number[]][] {
  const random = new Random('web')
  const all = range(pages)
  return all.map((page) => [page, random.sample(all, links)])
}
