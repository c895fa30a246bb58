import { at, isolate, ms, scenario, seconds } from 'lightcone'
import { chubbyLock } from 'lightcone/chubby'
import { call, defineScriptedCell, event } from './scripted-users.ts'

const lock = (time: number, name: string, token: number, due?: readonly [number, number]) =>
  call(time, { type: 'lock', name }, { type: 'locked', name, token }, due)
const unlock = (time: number, name: string) =>
  call(time, { type: 'unlock', name }, { type: 'unlocked', name })

// Three names of one lock, whose directories do not exist yet.
const [relative, absolute, full] = ['a/b/c', '/a/b/c', '/ls/local/a/b/c']

export default scenario({
  title: 'A lock client reports its lost locks, and repeats a pending request in its next session',
  ...defineScriptedCell(
    chubbyLock,
    { cell: { lease: ms(400) }, client: { gracePeriod: ms(500), lockDelay: seconds(1) } },
    {
      ann: [
        lock(1_000, relative, 1),
        lock(1_050, 'second', 1),
        // Ann is cut off from 2 s to 4.5 s, and waits for Cat's lock meanwhile.
        lock(1_200, 'third', 2, [4_800, 4_830]),
        event([2_080, 2_410], { type: 'lost', name: relative }, 1_000),
        event([2_080, 2_410], { type: 'lost', name: 'second' }, 1_050),
        unlock(2_500, relative),
        unlock(2_500, 'second'),
        lock(4_700, relative, 4, [5_000, 5_030]),
        unlock(4_900, 'third'),
      ],
      bob: [lock(1_100, absolute, 2, [3_390, 3_720]), unlock(4_000, absolute)],
      cat: [
        lock(1_100, 'third', 1),
        lock(1_300, full, 3, [4_000, 4_030]),
        unlock(4_800, 'third'),
        // The response to the release is not a grant for this request.
        lock(4_801, 'third', 3, [4_900, 4_930]),
        unlock(5_000, full),
      ],
    },
  ),
  faults: [at(seconds(2), isolate('ann', { lasts: ms(2_500) }))],
  until: ms(5_200),
})
