import { always, constant, ms, scenario } from 'lightcone'
import { breakIt } from 'lightcone/course'
import { copy, reader, writer } from './solution.ts'

export default breakIt({
  world: (faults) =>
    scenario({
      title: 'A value is written to any two copies',
      nodes: {
        writer: writer(),
        ada: copy(),
        bob: copy(),
        cleo: copy(),
        dan: copy(),
        eve: copy(),
        reader: reader(),
      },
      network: { latency: constant(ms(2)) },
      faults,
      until: ms(80),
      holds: [
        always(
          'who reads after the write sees it',
          { writer, reader },
          ({ writer: [wrote], reader: [read] }) =>
            !wrote?.isDone ||
            read?.saw !== 0 ||
            'the write was done, and the reader sees the old value',
        ),
      ],
    }),
  fewest: 1,
})
