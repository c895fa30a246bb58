// <imports>
import { at, ms, pause } from 'lightcone'
// </imports>

// The heart and its watcher are those of the exercise before: a beat every 10 ms, and suspicion
// after 30 ms of silence.

// <faults>
export default [at(ms(30), pause('heart', { lasts: ms(50) }))]
// </faults>
