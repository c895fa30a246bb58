// A promise that resolves before its timeout does not time out.
import { races } from 'lightcone'
import { runProgram } from '../single-process.js'

export const versions = ['bluebird-3.5.0']
export const symptom = /operation timed out/
export const faults = [races()]

export const createBody = (version) => runProgram('bluebird-1417', version)
