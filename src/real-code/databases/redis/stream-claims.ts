// Extends the prelude with virtual idle times for the pending entries of a stream. The server stores
// each entry's time of delivery, which XCLAIM can set to any time in the past. So each delivery is
// stamped with its virtual time less an offset, and the commands that compare idle times are
// evaluated here.

/** Subtracted from each time of delivery, in ms. */
const deliveryOffset = 1.5e12

/** Stamps the deliveries of an XREADGROUP, given in ARGV, that has run outside a script. */
export const stampScript = "redis.call('STAMP', unpack(ARGV, 2))"

export const streamClaimsScript = `
  local function readFields(list)
    local fields = {}
    for i = 1, #list, 2 do fields[list[i]] = list[i + 1] end
    return fields
  end
  local function readDeliveryTimes(key, groupName)
    local stream, times = readFields(real.pcall('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)), {}
    for _, list in ipairs(stream.groups or {}) do
      local group = readFields(list)
      for _, entry in ipairs(group.name == tostring(groupName) and group.pending or {}) do
        times[entry[1]] = entry[3]
      end
    end
    return times
  end
  local function getIdleTime(stored) return math.max(0, now - stored - ${deliveryOffset}) end
  local function formatStamp(time) return format(math.max(0, math.min(time, now) - ${deliveryOffset})) end
  local function exists(key, id) return #real.call('XRANGE', key, id, id) > 0 end

  function handlers.STAMP(_, args)
    real.call('SELECT', database)
    local at, group = 1, nil
    while tostring(args[at]):upper() ~= 'STREAMS' do
      if at > #args then return end
      if tostring(args[at]):upper() == 'GROUP' then group, at = args[at + 1], at + 2 end
      at = at + 1
    end
    for i = at + 1, at + (#args - at) / 2 do
      local key = args[i]
      for id, stored in pairs(readDeliveryTimes(key, group)) do
        if stored > ${deliveryOffset} and exists(key, id) then
          local owner = real.call('XPENDING', key, group, id, id, 1)[1][2]
          real.call('XCLAIM', key, group, owner, 0, id, 'TIME', formatStamp(now), 'JUSTID')
        end
      end
    end
  end

  function handlers.XREADGROUP(call, args, name)
    local reply = call(name, unpack(args))
    if reply and not reply.err then handlers.STAMP(call, args) end
    return reply
  end

  function handlers.XPENDING(call, args, name)
    local idleMin = 0
    if tostring(args[3]):upper() == 'IDLE' and isInteger(args[4]) then
      idleMin = tonumber(table.remove(args, 4))
      table.remove(args, 3)
    end
    if not isInteger(args[5]) then return call(name, unpack(args)) end
    local count = tonumber(args[5])
    args[5] = '100000000'
    local entries = call(name, unpack(args))
    if entries.err then return entries end
    local times, reply = readDeliveryTimes(args[1], args[2]), {}
    for _, entry in ipairs(entries) do
      entry[3] = getIdleTime(times[entry[1]])
      if entry[3] >= idleMin and #reply < count then reply[#reply + 1] = entry end
    end
    return reply
  end

  function handlers.XCLAIM(call, args, name)
    if #args < 5 or not isInteger(args[4]) then return call(name, unpack(args)) end
    local times, at, time = readDeliveryTimes(args[1], args[2]), 5, now
    local words = {args[1], args[2], args[3], 0, '0-0'}
    while tostring(args[at]):find('^%d+%-?%d*$') do
      local id = tostring(args[at])
      if not id:find('-') then id = id .. '-0' end
      if not times[id] or getIdleTime(times[id]) >= tonumber(args[4]) or not exists(args[1], id) then
        words[#words + 1] = id
      end
      at = at + 1
    end
    for i = at, #args do
      local option, value = tostring(args[i]):upper(), tonumber(args[i + 1])
      if value and option == 'IDLE' then time = now - value end
      if value and option == 'TIME' then time = value end
      words[#words + 1] = args[i]
    end
    words[#words + 1] = 'TIME'
    words[#words + 1] = formatStamp(time)
    return call(name, unpack(words))
  end

  function handlers.XAUTOCLAIM(call, args, name)
    if #args < 5 then return call(name, unpack(args)) end
    local key, group, consumer, idleMin, start = unpack(args)
    local validation = call(name, key, group, consumer, idleMin, '+', unpack(args, 6))
    if validation.err then return validation end
    local count, options = 100, {'TIME', formatStamp(now)}
    for i = 6, #args do
      local option = tostring(args[i]):upper()
      if option == 'COUNT' then count = tonumber(args[i + 1]) end
      if option == 'JUSTID' then options[3] = option end
    end
    local attemptsMax = 10 * count
    local entries = call('XPENDING', key, group, start, '+', format(attemptsMax + 1))
    if entries.err then return entries end
    local times, claimed, deleted = readDeliveryTimes(key, group), {}, {}
    for i, entry in ipairs(entries) do
      local id = entry[1]
      if i > attemptsMax or #claimed + #deleted == count then return {id, claimed, deleted} end
      if not exists(key, id) then
        real.call('XACK', key, group, id)
        deleted[#deleted + 1] = id
      elseif getIdleTime(times[id]) >= tonumber(idleMin) then
        claimed[#claimed + 1] = real.call('XCLAIM', key, group, consumer, 0, id, unpack(options))[1]
      end
    end
    return {'0-0', claimed, deleted}
  end
`
