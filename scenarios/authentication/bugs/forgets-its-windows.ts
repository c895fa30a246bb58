import { at, crash, ms, replayMessage, scenario } from 'lightcone'
import { correspondent, noReplay } from 'lightcone/authentication'

const writer = correspondent({ secrets: ['unknown to mallory'], bug: 'forgets-its-windows' })

export default scenario({
  title: 'A receiver restarts and accepts a replayed message',
  nodes: { alice: writer, bob: writer },
  faults: [
    at(ms(100), crash('bob', { lasts: ms(1) })),
    at(ms(102), replayMessage({ from: 'alice', to: 'bob', back: 2 })),
  ],
  until: ms(200),
  violates: [noReplay],
})
