// The options with which each suite is tried. Where an option adds a request or a check, a bug that
// only it finds has a case of its own. Where it relaxes the contract, the fixed server needs it.

const timing = { timeout: 250_000, deadline: 5_000_000 }
const shared = {
  ...timing,
  title: 'A title of its own',
  tolerates: { pauses: false, duplicates: false, clockDrift: 10_000 },
  servers: [2],
}
const verifiable = { ...shared, verify: { states: 5_000_000 } }

const addons = ['@node-rs/crc32']

const batchSizes = Array.from({ length: 100 }, (_, index) => 50 + index)

/** By suite and case: the suite's options, those of its servers, and the number of seeds. */
export const optionCases = {
  consensusSuite: { 'all options': [verifiable] },
  replicatedLogSuite: {
    'a relaxed contract': [
      { ...shared, queries: false, ordered: true, indexGaps: true, endsEarly: true },
      { refusesQueries: true, hidesEntries: true },
    ],
    admin: [
      { admin: ['transferLeadership', 'changeMembership'] },
      { bug: 'truncates for the administrator' },
    ],
    catchUp: [{ catchUp: true }, { bug: 'never fetches' }],
    snapshots: [{ snapshots: true }, { bug: 'restores too little' }],
    'local swarm': [
      { swarm: { batch: batchSizes }, local: ['batch'] },
      { bug: 'needs equal batches' },
      // Only rough runs draw local options, and they get a quarter of the work.
      16,
    ],
  },
  // Two-phase commit blocks unless it has too few nodes for a minority to stay down.
  atomicCommitSuite: { 'all options': [{ ...verifiable, nonBlocking: true, servers: [1] }] },
  placementSuite: {
    except: [{ title: shared.title, except: ['balance'] }, { isUnbalanced: true }],
    imbalance: [{ imbalance: 100 }, { isUnbalanced: true }],
    replicas: [{ replicas: 1 }, { knowsOnlyPrimary: true, isMutable: true }],
  },
  "checkConformance('key-value')": {
    'all options': [
      { ...timing, tolerates: { crashes: true, powerLoss: false }, servers: [2, 3], addons },
    ],
  },
  "checkConformance('sync')": {
    'all options': [{ ...timing, tolerates: { crashes: true }, servers: [2, 3], addons }],
  },
}
