-- Calls a filter as Fluent Bit does. Each line of the input is Lua that returns the script, and a function for each record.
-- The answer is a JSON list with what is left of each record: its field "log" or its JSON, and null if it was dropped.
flb_null = newproxy()

local function quote(text)
  return '"' .. text:gsub('[%c"\\]', function(character) return ("\\u%04x"):format(character:byte()) end) .. '"'
end

-- Like Fluent Bit, it takes an empty table for an object unless type_array_key names it.
local function json(value, is_list, list_keys)
  if type(value) == "string" then return quote(value) end
  if type(value) ~= "table" then return value == flb_null and "null" or tostring(value) end
  local parts = {}
  if is_list or #value > 0 then
    for i, item in ipairs(value) do parts[i] = json(item, false, list_keys) end
    return "[" .. table.concat(parts, ",") .. "]"
  end
  for key, item in pairs(value) do parts[#parts + 1] = quote(key) .. ":" .. json(item, list_keys[key], list_keys) end
  return "{" .. table.concat(parts, ",") .. "}"
end

for line in io.lines() do
  local script, makers = assert(loadstring(line))()
  assert(loadstring(script))()
  local list_keys, answers = {}, {}
  for key in script:match("type_array_key: ([^\n]*)"):gmatch("%S+") do list_keys[key] = true end
  for i, make in ipairs(makers) do
    local code, _, changed = audit_policy("audit", 0, make())
    local record = code == 2 and changed or make()
    answers[i] = code == -1 and "null" or quote(record.log or json(record, false, list_keys))
  end
  io.write("[", table.concat(answers, ","), "]\n")
  io.flush()
end
