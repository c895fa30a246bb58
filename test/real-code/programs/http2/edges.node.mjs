import { each } from '../cases.mjs'
import { edgeProbes } from './probes.mjs'

await each(edgeProbes)
