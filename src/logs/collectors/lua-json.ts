/** Fluent Bit does not include a JSON library. `encode` copies unchanged values verbatim to preserve field order and large numbers. */
export const LUA_JSON = String.raw`local ESCAPES = { b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }
local function NULL() end

local function utf8_of(code)
  if code < 0x80 then return string.char(code) end
  local bytes, room = "", 0x40
  while code >= room do
    bytes, code, room = string.char(0x80 + code % 0x40) .. bytes, math.floor(code / 0x40), room / 2
  end
  return string.char(0x100 - 2 * room + code) .. bytes
end

local function unescape(text)
  local parts, at = {}, 1
  while true do
    local slash = text:find("\\", at, true)
    if not slash then return table.concat(parts) .. text:sub(at) end
    local letter = text:sub(slash + 1, slash + 1)
    parts[#parts + 1], at = text:sub(at, slash - 1), slash + 2
    if letter == "u" then
      local code, low = tonumber(text:sub(at, at + 3), 16), text:match("^\\u([dD][c-fC-F]%x%x)", at + 4)
      if low and code >= 0xD800 and code < 0xDC00 then
        code, at = 0x10000 + (code - 0xD800) * 0x400 + tonumber(low, 16) - 0xDC00, at + 6
      end
      parts[#parts + 1], at = utf8_of(code), at + 4
    else
      parts[#parts + 1] = ESCAPES[letter] or letter
    end
  end
end

-- Returns the value that begins at a position, and the position after it. Numbers and booleans are all true.
-- layouts receives the members of each object and list. Deeply nested ones are true too, so that a client cannot overflow the stack.
local function decode(text, at, layouts, depth)
  local first = text:sub(at, at)
  if first == '"' then
    local last = text:find('["\\]', at + 1)
    while text:sub(last, last) == "\\" do last = text:find('["\\]', last + 2) end
    return unescape(text:sub(at + 1, last - 1)), last + 1
  end
  local close = first == "{" and "}" or first == "[" and "]"
  if not close then return first ~= "n" or NULL, text:match("^[%w.+-]+()", at) + 0 end
  if depth > 20 then
    local open = 0
    repeat
      at = text:find('[][{}"]', at)
      if text:sub(at, at) == '"' then
        at = select(2, decode(text, at))
      else
        open, at = open + (text:find("^[[{]", at) and 1 or -1), at + 1
      end
    until open == 0
    return true, at
  end
  local value, members = {}, { open = first, close = close }
  layouts[value] = members
  at = text:find("%S", at + 1)
  while text:sub(at, at) ~= close do
    if #members > 0 then at = text:match("^,%s*()", at) end
    local member = { key = #members + 1, start = at }
    if first == "{" then
      member.key, at = decode(text, at, layouts)
      at = text:match("^%s*:%s*()", at)
    end
    member.value_start = at
    member.value, member.after = decode(text, at, layouts, depth + 1)
    members[#members + 1], value[member.key], at = member, member.value, text:find("%S", member.after)
  end
  return value, at + 1
end

local function encode_string(text)
  return '"' .. text:gsub('[%c"\\]', function(byte) return ("\\u%04x"):format(byte:byte()) end) .. '"'
end

-- A value may be removed, or replaced by a string. An object may get new strings and objects.
local function encode(text, value, layouts)
  local parts, known, members = {}, {}, layouts[value] or { open = "{", close = "}" }
  local function add(name, now)
    parts[#parts + 1] = name .. (type(now) == "table" and encode(text, now, layouts) or encode_string(now))
  end
  for index, member in ipairs(members) do known[member.key] = index end
  for index, member in ipairs(members) do
    local now = value[member.key]
    -- Of a repeated key, only the last counts.
    if known[member.key] ~= index then now = nil end
    if now == member.value and type(now) ~= "table" then
      parts[#parts + 1] = text:sub(member.start, member.after - 1)
    elseif now ~= nil then
      add(text:sub(member.start, member.value_start - 1), now)
    end
  end
  for key, now in pairs(value) do
    if not known[key] then add(encode_string(key) .. ":", now) end
  end
  return members.open .. table.concat(parts, ",") .. members.close
end`;
