// Each conformance suite, with a bug or its fix.
import {
  atomicCommitSuite,
  consensusSuite,
  placementSuite,
  replicatedLogSuite,
} from 'lightcone/conformance'
import { program } from 'lightcone/host'
import { defineServer } from './nodes.mjs'
import { optionCases } from './option-cases.mjs'

const defaultBugs = {
  consensusSuite: 'has two leaders',
  replicatedLogSuite: 'forgets',
  atomicCommitSuite: 'ignores a no',
  placementSuite: 'hashes positions',
}

const realCode = {
  'async code': async (node) => node.onMessage(() => null),
  programs: () => program('./ticket-server.mjs'),
}

function hash(text) {
  let value = 0x811c9dc5
  for (const character of text) value = Math.imul(value ^ character.charCodeAt(0), 0x01000193)
  return Math.imul(value ^ (value >>> 16), 0x85ebca6b) >>> 8
}

/** Rendezvous hashing. Its bug hashes a member's position instead of its name. */
function createPlacement({ bug, isUnbalanced, knowsOnlyPrimary, isMutable }) {
  const createLookup = (members) => (key, replicas) =>
    members
      .map((member, position) => {
        const weight = isUnbalanced && hash(member) % 3 === 0 ? 1.3 : 1
        return { member, score: weight * hash(`${key} ${bug ? position : member}`) }
      })
      .sort((a, b) => b.score - a.score || (a.member < b.member ? -1 : 1))
      .slice(0, knowsOnlyPrimary ? 1 : replicas)
      .map(({ member }) => member)
  if (!isMutable) return createLookup
  return (members) => ({
    place: createLookup(members),
    join: (member) => members.push(member),
    leave: (member) => members.splice(members.indexOf(member), 1),
  })
}

export function createSuite({ suite, kind, optionCase, bug: ownBug, hasBug }) {
  const [options, serverOptions = {}] = optionCases[suite][optionCase] ?? [{}]
  const bug = hasBug ? (ownBug ?? serverOptions.bug ?? defaultBugs[suite]) : null
  if (suite === 'placementSuite')
    return placementSuite(createPlacement({ ...serverOptions, bug }), options)
  const define = (name) => realCode[kind] ?? defineServer(kind, name, { ...serverOptions, bug })
  const suiteOptions = { servers: [2], ...options }
  if (suite === 'consensusSuite') return consensusSuite(define('consensus'), suiteOptions)
  if (suite === 'replicatedLogSuite') return replicatedLogSuite(define('log'), suiteOptions)
  const roles = { coordinator: define('coordinator'), participant: define('participant') }
  return atomicCommitSuite(roles, suiteOptions)
}
