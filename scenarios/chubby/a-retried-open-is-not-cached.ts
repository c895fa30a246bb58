import { at, delayMessages, ms, scenario } from 'lightcone'
import { chubbyClient } from 'lightcone/chubby'
import { call, defineScriptedCell, describeFile, done, opened, refused } from './scripted-users.ts'

const file = describeFile('file')

export default scenario({
  title: 'The remembered result of a retried open is not cached if the file has been deleted since',
  ...defineScriptedCell(
    chubbyClient,
    { cell: {} },
    {
      ann: [call(1_310, file.create(), opened), call(1_430, file.request('delete'), done(null))],
      bob: [
        call(1_360, file.open, opened),
        // The first response is late, so the retry gets the result from before the deletion.
        call(1_400, file.create(), opened, [1_450, 1_650]),
        call(1_700, file.open, refused(/there is no \//)),
      ],
    },
  ),
  faults: [at(ms(1_399), delayMessages({ type: 'returned', by: ms(350), lasts: ms(15) }))],
  until: ms(1_800),
})
