// Two callers get different ports.
import { races } from 'lightcone'
import { runProgram } from '../single-process.js'

export const versions = ['get-port-4.2.0', 'get-port-5.1.1']
export const faults = [races()]

export const createBody = (version) => runProgram('get-port-5-1-1', version)
