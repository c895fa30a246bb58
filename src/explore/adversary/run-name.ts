/**
 * Names a run for display: `seed 17`, or `adversarial run 3` for the seed label `game 3`. The label
 * itself cannot change, because it seeds the run and is stored in saved failures.
 */
export function formatRunName(seed: string | number): string {
  const runNumber = /^game (\d+)$/.exec(`${seed}`)?.[1]
  return runNumber === undefined ? `seed ${seed}` : `adversarial run ${runNumber}`
}
