// Puts Redis on virtual time without native code. A Lua prelude precedes every script and replaces
// its `redis.call` (in Valkey also `server.call`); plain commands that involve time or order run as
// such a script. Each expiry is stored far in the future, so the server never acts on one, and
// `sweepScript` deletes what is due.

import { refusalMark } from '../driver.ts'

/** Added to each expiry, in ms. */
const expiryOffset = 1e13

/** The database, beyond the usual 16, in which the sorted set `due` has the times of expiries. */
export const privateDatabase = 16

/** The commands that the prelude translates, besides SET with options. */
export const translatedCommands =
  /^(P?SETEX|GETEX|P?EXPIRE(AT|TIME)?|P?TTL|TIME|XADD|X(AUTO)?CLAIM|XPENDING|KEYS|SMEMBERS|SUNION|SINTER|SDIFF|[SHZ]?SCAN)$/

/**
 * The prelude has one line, so that errors keep their line numbers. It takes the time in µs and
 * the selected database from the end of ARGV.
 * @param expiringCommands Are refused if they have an option such as `PX`.
 * @param extensions Lua that adds functions to `handlers`, each of which takes over one command.
 */
export function createPrelude(
  refusedCommands: readonly string[],
  expiringCommands: readonly string[],
  extensions: string,
): string {
  return `local redis = (function(real, database, micros)
    local now = math.floor(micros / 1000)
    math.randomseed(micros % 2147483647)
    local units = {EX = 1000, PX = 1, EXAT = 1000, PXAT = 1,
      EXPIRE = 1000, PEXPIRE = 1, EXPIREAT = 1000, PEXPIREAT = 1}
    local function format(number) return string.format('%.0f', number) end
    local function isInteger(text) return tostring(text):find('^-?%d+$') end
    local function convertExpiry(word, amount)
      local time = amount * units[word] + (word:sub(-2) == 'AT' and 0 or now)
      if time <= now then return '1' end
      real.call('SELECT', ${privateDatabase})
      real.pcall('ZADD', 'due', format(time), format(time))
      real.call('SELECT', database)
      return format(time + ${expiryOffset})
    end
    local function createStreamId(key)
      local info, last = real.pcall('XINFO', 'STREAM', key), 0
      for i, field in ipairs(info) do
        if field == 'last-generated-id' then last = tonumber(info[i + 1]:match('%d+')) end
      end
      return format(math.max(now, last)) .. '-*'
    end
    local handlers = {}
    ${extensions}
    local function run(call, command, ...)
      local args, name = {...}, command:upper()
      if (' ${refusedCommands.join(' ')} '):find(' ' .. name .. ' ', 1, true) then
        error('${refusalMark}' .. name)
      end
      if (' ${expiringCommands.join(' ')} '):find(' ' .. name .. ' ', 1, true) then
        for _, arg in ipairs(args) do
          if units[tostring(arg):upper()] then error('${refusalMark}' .. name .. ' with an expiry') end
        end
      end
      if handlers[name] then return handlers[name](call, args, name) end
      if name:find('^P?SETEX$') and #args == 3 and isInteger(args[2]) and args[2] + 0 > 0 then
        name, args = 'SET', {args[1], args[3], name == 'SETEX' and 'EX' or 'PX', args[2]}
      end
      if name == 'SET' or name == 'GETEX' then
        for i = name == 'SET' and 3 or 2, #args - 1 do
          local word = tostring(args[i]):upper()
          if units[word] and isInteger(args[i + 1]) and args[i + 1] + 0 > 0 then
            args[i], args[i + 1] = 'PXAT', convertExpiry(word, args[i + 1])
            break
          end
        end
      elseif units[name] and isInteger(args[2]) then
        name, args[2] = 'PEXPIREAT', convertExpiry(name, args[2])
      elseif name:find('^P?TTL$') or name:find('^P?EXPIRETIME$') then
        local time = call('PEXPIRETIME', unpack(args))
        if type(time) ~= 'number' or time < 0 then return time end
        time = time - ${expiryOffset} - (name:find('TTL') and now or 0)
        return name:find('^P') and time or math.floor(time / 1000 + 0.5)
      elseif name == 'TIME' then
        return {format(math.floor(micros / 1000000)), format(micros % 1000000)}
      elseif name == 'XADD' then
        local i, lengths = 2, {NOMKSTREAM = 1, MAXLEN = 2, MINID = 2, LIMIT = 2}
        while lengths[tostring(args[i]):upper()] do
          i = i + lengths[args[i]:upper()] + ((args[i + 1] == '~' or args[i + 1] == '=') and 1 or 0)
        end
        if args[i] == '*' then args[i] = createStreamId(args[1]) end
      elseif name:find('^[SHZ]?SCAN$') then
        args[#args + 1] = 'COUNT'
        args[#args + 1] = '100000000'
      end
      local reply = call(name, unpack(args))
      if name == 'SELECT' and reply.ok then database = args[1]
      elseif name:find('^S?SCAN$') and reply[2] then table.sort(reply[2])
      elseif (' KEYS SMEMBERS SUNION SINTER SDIFF '):find(' ' .. name .. ' ') then table.sort(reply) end
      return reply
    end
    local function wrap(call) return function(...) return run(call, ...) end end
    return setmetatable({call = wrap(real.call), pcall = wrap(real.pcall)}, {__index = real})
  end)(redis, table.remove(ARGV), tonumber(table.remove(ARGV))); `.replace(/\n\s*/g, ' ')
}

/**
 * Deletes the keys that have expired by the time ARGV[1], in ms, and returns each with the time of
 * its expiry, and then a time up to which no further key expires. It
 * visits keys only if one has expired.
 */
export const sweepScript = `
  redis.call('SELECT', ${privateDatabase})
  local dueCount = redis.call('ZREMRANGEBYSCORE', 'due', 0, '(' .. ARGV[1])
  local nextDue = redis.call('ZRANGE', 'due', 0, 0, 'WITHSCORES')[2] or 'Infinity'
  if dueCount == 0 then return {{}, nextDue} end
  local expired = {}
  for database = 0, ${privateDatabase - 1} do
    redis.call('SELECT', database)
    for _, key in ipairs(redis.call('KEYS', '*')) do
      local time = redis.call('PEXPIRETIME', key)
      if time > 0 and time < ARGV[1] + ${expiryOffset} then
        redis.call('DEL', key)
        expired[#expired + 1] = {key, time - ${expiryOffset}}
      end
    end
  end
  return {expired, nextDue}`
