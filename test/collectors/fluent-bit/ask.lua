-- Calls a filter as Fluent Bit does. Each line of the input is Lua that returns the script, and a function for each record.
-- The answer is a JSON list with what is left of each record: its field "log" or its JSON, and null if it was dropped.
flb_null = newproxy()

local function quote(text)
  return '"' .. text:gsub('[%c"\\]', function(character) return ("\\u%04x"):format(character:byte()) end) .. '"'
end

-- Like Fluent Bit, this marks each array with a metatable, so that an empty array does not become an object.
local ARRAY = {}
function array(items) return setmetatable(items, ARRAY) end

local function json(value)
  if type(value) == "string" then return quote(value) end
  if type(value) ~= "table" then return value == flb_null and "null" or tostring(value) end
  local parts = {}
  if getmetatable(value) == ARRAY or #value > 0 then
    for i, item in ipairs(value) do parts[i] = json(item) end
    return "[" .. table.concat(parts, ",") .. "]"
  end
  for key, item in pairs(value) do parts[#parts + 1] = quote(key) .. ":" .. json(item) end
  return "{" .. table.concat(parts, ",") .. "}"
end

for line in io.lines() do
  local script, makers = assert(loadstring(line))()
  assert(loadstring(script))()
  local answers = {}
  for i, make in ipairs(makers) do
    local code, _, changed = audit_policy("audit", 0, make())
    local record = code == 2 and changed or make()
    answers[i] = code == -1 and "null" or quote(record.log or json(record))
  end
  io.write("[", table.concat(answers, ","), "]\n")
  io.flush()
end
