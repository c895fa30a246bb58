// Extends the prelude with scans of several pages. The server's own order differs between processes,
// so items are ordered by a hash of their name, and a cursor is the hash at which its page starts.
// As in Redis, an item that exists throughout is returned, and MATCH applies after COUNT, so a page
// may be empty.

/** Redis returns a hash, set or sorted set up to this size in one page. */
const compactSizeMax = 128

export const scanPagesScript = `
  local function hashName(name) return tonumber(real.sha1hex(name):sub(1, 7), 16) + 1 end
  local function scan(call, args, name)
    local at = name == 'SCAN' and 1 or 2
    local cursor, count = tonumber(args[at]), 10
    if not cursor then return call(name, unpack(args)) end
    local fullWidth = (name == 'HSCAN' or name == 'ZSCAN') and 2 or 1
    local width = fullWidth
    for i = at + 1, #args do
      local option = tostring(args[i]):upper()
      if option == 'COUNT' then count = tonumber(args[i + 1]) or count end
      if option == 'NOVALUES' or option == 'NOSCORES' then width = 1 end
    end
    args[at] = '0'
    local function readAll(argCount)
      local words = {unpack(args, 1, argCount)}
      words[argCount + 1], words[argCount + 2] = 'COUNT', '100000000'
      return call(name, unpack(words))
    end
    local matching = readAll(#args)
    if matching.err then return matching end

    local all, hashes = readAll(at)[2], {}
    for i = 1, #all, fullWidth do
      local hash = hashName(all[i])
      if hash >= cursor then hashes[#hashes + 1] = hash end
    end
    table.sort(hashes)
    local isCompact = name ~= 'SCAN' and #all <= ${compactSizeMax} * fullWidth
    local nextCursor = not isCompact and #hashes > count and hashes[count] + 1 or 0

    local items, page = matching[2], {}
    for i = 1, #items, width do
      local hash = hashName(items[i])
      if hash >= cursor and (nextCursor == 0 or hash < nextCursor) then
        for j = i, i + width - 1 do page[#page + 1] = items[j] end
      end
    end
    if width == 1 then table.sort(page) end
    return {format(nextCursor), page}
  end
  handlers.SCAN, handlers.SSCAN, handlers.HSCAN, handlers.ZSCAN = scan, scan, scan, scan
`
