import { type Scenario, scenario, sometimes, verify } from 'lightcone'
import { expect, it } from 'vitest'
import joins from '../../../scenarios/zookeeper/verify/a-late-follower-is-sent-a-snapshot.ts'
import dies from '../../../scenarios/zookeeper/verify/a-leader-of-three-dies.ts'
import { smallEnsemble } from '../../../scenarios/zookeeper/verify/small-ensemble.ts'
import breaks from '../../../scenarios/zookeeper/verify/two-connections-break.ts'

const world = (...given: Parameters<typeof smallEnsemble>) =>
  scenario({ title: 'A small ensemble', ...smallEnsemble(...given) })

it.each<[string, number, number, Scenario]>([
  ['two servers, two breaks', 6_468, 46, breaks],
  ['two servers, two crashes', 289_174, 54, world(2, { crashes: 2 })],
  ['two servers, a break and a crash', 104_315, 50, world(2, { breaks: 1, crashes: 1 })],
  ['three servers, a break', 827_946, 67, world(3, { synchronous: true, breaks: 1 })],
  ['three servers, a leader that dies', 42_123, 53, dies],
  ['three servers, snapshots', 2_578, 46, joins],
])(
  'Zab is safe with %s: %i states, %i steps deep',
  { timeout: 600_000 },
  (_, states, depth, small) => {
    expect(verify(small)).toMatchObject({ verdict: 'verified', states, depth })
  },
)

it('the model checker reaches a SNAP synchronization', () => {
  const { witnesses } = verify({ ...joins, reaches: [sometimes('a follower is sent a snapshot')] })
  expect(witnesses).toMatchObject([{ replays: true }])
})

it.each<[string, Scenario]>([
  [
    'proposes-to-who-acknowledged',
    world(3, { synchronous: true }, { bug: 'proposes-to-who-acknowledged' }),
  ],
  ['tells-what-it-applied', world(2, { breaks: 1 }, { bug: 'tells-what-it-applied' })],
])('the model checker finds %s, and the simulator replays it', (_, small) => {
  expect(verify(small).violations[0]).toMatchObject({
    property: 'process consistency',
    replays: true,
  })
})
