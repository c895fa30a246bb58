// A small Raft store: log, snapshots, read index, and one change of membership at a time.
// `flaw` plants a bug: `drops-early-reads` or `forgets-removal`.
export class Store {
  constructor(node, founders, flaw) {
    this.node = node
    this.self = node.name
    this.flaw = flaw
    const disk = node.load('raft')
    Object.assign(
      this,
      disk ?? { term: 0, votedFor: null, log: [], base: { index: 0, term: 0, data: {} } },
    )
    // The members as of the snapshot have a file of their own.
    this.baseMembers = node.load('members') ?? founders
    this.data = { ...this.base.data }
    this.commit = this.applied = this.base.index
    this.role = 'follower'
    this.heardAt = -1e9
    this.writes = new Map()
    this.reads = []
    this.round = 0
    node.onMessage((message, from) => this.receive(message, from))
    this.resetTimer()
    setInterval(() => this.role === 'leader' && this.broadcast(), 60)
  }
  save() {
    const { term, votedFor, log, base } = this
    this.node.save('raft', { term, votedFor, log, base })
  }
  get last() {
    return this.base.index + this.log.length
  }
  entry(index) {
    return this.log[index - this.base.index - 1]
  }
  termAt(index) {
    return index === this.base.index ? this.base.term : this.entry(index)?.term
  }
  membersAt(index) {
    return (
      this.log.slice(0, index - this.base.index).findLast((e) => e.members)?.members ??
      this.baseMembers
    )
  }
  get members() {
    return this.membersAt(this.last)
  }
  isMajority(test) {
    return this.members.filter(test).length * 2 > this.members.length
  }
  send(to, message) {
    this.node.send(to, { ...message, term: this.term })
  }
  resetTimer() {
    clearTimeout(this.timer)
    this.timer = setTimeout(() => this.campaign(), 150 + Math.random() * 150)
  }
  campaign() {
    this.resetTimer()
    if (this.role === 'leader') return
    if (!this.members.includes(this.self) && !this.membersAt(this.commit).includes(this.self))
      return
    this.role = 'candidate'
    this.term++
    this.votedFor = this.self
    this.save()
    this.votes = new Set([this.self])
    for (const peer of this.members)
      if (peer !== this.self)
        this.send(peer, { type: 'vote', last: this.last, lastTerm: this.termAt(this.last) })
  }
  stepDown() {
    this.role = 'follower'
    for (const { reject } of [...this.writes.values(), ...this.reads])
      reject(new Error('lost the leadership'))
    this.writes.clear()
    this.reads = []
  }
  receive(m, from) {
    if (m.type === 'vote' && (this.role === 'leader' || performance.now() - this.heardAt < 150))
      return
    if (m.term > this.term) {
      this.term = m.term
      this.votedFor = null
      this.save()
      this.stepDown()
    }
    if (m.term < this.term) {
      if (m.type === 'append' || m.type === 'snapshot') this.send(from, { type: 'stale' })
      return
    }
    if (m.type === 'vote') {
      const mine = this.termAt(this.last)
      if (
        (this.votedFor ?? from) !== from ||
        m.lastTerm < mine ||
        (m.lastTerm === mine && m.last < this.last)
      )
        return
      this.votedFor = from
      this.save()
      this.resetTimer()
      this.send(from, { type: 'voted' })
    } else if (m.type === 'voted' && this.role === 'candidate') {
      this.votes.add(from)
      if (!this.isMajority((id) => this.votes.has(id))) return
      this.role = 'leader'
      this.peers = {}
      this.first = this.last + 1
      this.append({})
    } else if (m.type === 'append' || m.type === 'snapshot') {
      this.role = 'follower'
      this.heardAt = performance.now()
      this.resetTimer()
      this.send(from, {
        type: 'ack',
        round: m.round,
        ...(m.type === 'append' ? this.accept(m) : this.install(m)),
      })
    } else if (m.type === 'ack' && this.role === 'leader') {
      const peer = this.peer(from)
      peer.round = Math.max(peer.round, m.round)
      if (m.match !== undefined) {
        peer.match = Math.max(peer.match, m.match)
        peer.next = peer.match + 1
      } else peer.next = Math.max(peer.match + 1, Math.min(peer.next, m.retry))
      this.advance()
    }
  }
  accept({ prev, prevTerm, entries, commit }) {
    if (prev < this.base.index) return { match: this.commit }
    if (this.termAt(prev) !== prevTerm) return { retry: this.commit + 1 }
    entries.forEach((entry, i) => {
      if (this.termAt(prev + 1 + i) !== entry.term)
        this.log = [...this.log.slice(0, prev + i - this.base.index), entry]
    })
    if (entries.length) this.save()
    this.apply(Math.min(commit, prev + entries.length))
    return { match: prev + entries.length }
  }
  install({ base, members }) {
    if (base.index <= this.commit) return { match: this.commit }
    this.log =
      this.termAt(base.index) === base.term ? this.log.slice(base.index - this.base.index) : []
    this.base = base
    this.baseMembers = members
    this.data = { ...base.data }
    this.commit = this.applied = base.index
    this.node.save('members', members)
    this.save()
    return { match: base.index }
  }
  peer(id) {
    return (this.peers[id] ??= { match: 0, next: this.last, round: 0 })
  }
  broadcast() {
    this.round++
    for (const id of new Set([...this.members, ...this.membersAt(this.commit)])) {
      if (id === this.self) continue
      const prev = this.peer(id).next - 1
      if (prev < this.base.index)
        this.send(id, {
          type: 'snapshot',
          base: this.base,
          members: this.baseMembers,
          round: this.round,
        })
      else
        this.send(id, {
          type: 'append',
          prev,
          prevTerm: this.termAt(prev),
          entries: this.log.slice(prev - this.base.index),
          commit: this.commit,
          round: this.round,
        })
    }
  }
  append(entry) {
    this.log = [...this.log, { ...entry, term: this.term }]
    this.save()
    this.broadcast()
    return this.last
  }
  advance() {
    for (let index = this.last; index > this.commit && index >= this.first; index--)
      if (this.isMajority((id) => id === this.self || this.peer(id).match >= index))
        this.apply(index)
    if (this.commit >= this.first)
      this.reads = this.reads.filter((read) => {
        if (!this.isMajority((id) => id === this.self || this.peer(id).round >= read.round))
          return true
        read.resolve(this.data[read.key])
        return false
      })
    if (!this.membersAt(this.commit).includes(this.self) && !this.members.includes(this.self))
      this.stepDown()
  }
  apply(commit) {
    this.commit = Math.max(this.commit, commit)
    while (this.applied < this.commit) {
      const { key, value, members } = this.entry(++this.applied)
      if (key) this.data[key] = value
      if (members) this.changed(members)
      this.writes.get(this.applied)?.resolve()
      this.writes.delete(this.applied)
    }
    if (this.applied - this.base.index < 10) return
    this.baseMembers = this.membersAt(this.applied)
    const base = { index: this.applied, term: this.termAt(this.applied), data: { ...this.data } }
    this.log = this.log.slice(this.applied - this.base.index)
    this.base = base
    this.save()
  }
  changed(members) {
    const isRemoval = members.length < this.membersAt(this.applied - 1).length
    if (this.flaw === 'forgets-removal' && this.role === 'leader' && isRemoval) return
    this.node.save('members', members)
  }
  propose(entry) {
    if (this.role !== 'leader') throw new Error('not the leader')
    return new Promise((resolve, reject) =>
      this.writes.set(this.append(entry), { resolve, reject }),
    )
  }
  put(key, value) {
    return this.propose({ key, value })
  }
  get(key) {
    if (this.role !== 'leader') throw new Error('not the leader')
    if (this.commit < this.first && this.flaw !== 'drops-early-reads') throw new Error('not ready')
    return new Promise((resolve, reject) => {
      if (this.commit < this.first) return
      this.reads.push({ key, resolve, reject, round: this.round + 1 })
      this.broadcast()
    })
  }
  change(name, isMember) {
    if (this.role !== 'leader' || this.commit < this.first) throw new Error('not the leader')
    if (this.members !== this.membersAt(this.commit)) throw new Error('a change is pending')
    if (this.members.includes(name) === isMember) return this.propose({})
    return this.propose({
      members: isMember ? [...this.members, name] : this.members.filter((id) => id !== name),
    })
  }
}
