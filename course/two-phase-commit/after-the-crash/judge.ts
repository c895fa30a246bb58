import { repair } from 'lightcone/course'
import type * as edition from '../../editions/two-phase-commit.ts'
import world from '../../editions/two-phase-commit.ts'

export default repair<typeof edition>({
  seeds: 200,
  world: ({ coordinator, participant }) => ({
    ...world,
    nodes: {
      coordinator: coordinator(),
      alice: participant(),
      bob: participant(),
      carol: participant(),
    },
  }),
})
