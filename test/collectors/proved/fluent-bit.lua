-- An audit policy as a Lua filter for Fluent Bit:
--   - name: lua
--     match: audit
--     script: filter.lua
--     call: audit_policy
--     time_as_table: true
--     enable_flb_null: true
-- The record, or one of its fields, must be one event: parsed, or as text. Other records pass unchanged.
-- Prefer text, and parse after the filter. If a parsed event is shortened, Fluent Bit rounds its numbers above 2^53.

local function starts_with(text, prefix)
  return text:sub(1, #prefix) == prefix
end

local RULES = {
  { level = "None", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return request.resource ~= nil and request.verb == "watch" and request.username == "system:kube-proxy" and request.apiGroup == "" and (request.target == "endpoints" or request.target == "services") end },
  { level = "None", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return request.resource == nil and (starts_with(request.path, "/healthz") or request.path == "/version" or request.path == "/a b*c") end },
  { level = "Metadata", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return (request.username == "a\036b" or request.username == "\036\036" or request.username == "\036{env:HOME}" or request.username == "it's #1" or request.username == "say \034hi\034" or request.username == "back\092slash\092" or request.username == "{{ level }}" or request.username == "\092{{ level \092}}" or request.username == "two\010lines: [" or request.username == "tab\009and bell\007" or request.username == "zero\226\128\139width\239\187\191 and \243\191\191\191" or request.username == "j\195\182rg@\228\190\139\227\129\136.jp" or request.username == "\240\159\152\128" or request.username == "' or true or '" or request.username == "log.cache[\034event\034]") end },
  { level = "Metadata", omitStages = {["RequestReceived"] = true, ["ResponseStarted"] = true}, omitManagedFields = true,
    matches = function(request) return (request.groups["auditors"] or request.groups["it's a \036group"]) end },
  { level = "Metadata", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return request.resource ~= nil and (request.apiGroup == "" and (request.target == "secrets" or request.target == "configmaps" or request.target == "serviceaccounts/token") or request.apiGroup == "authentication.k8s.io" and request.target == "tokenreviews") end },
  { level = "Request", omitStages = {["RequestReceived"] = true}, omitManagedFields = false,
    matches = function(request) return request.resource ~= nil and (request.namespace == "kube-system" or request.namespace == "") end },
  { level = "Request", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return request.resource ~= nil and ((request.target == "*/status" or request.subresource == "status") or request.apiGroup == "" and (request.name == "web" or request.name == "controller-leader") and (request.target == "pods/*" or request.resource == "pods" or request.target == "events") or request.apiGroup == "apps") end },
  { level = "RequestResponse", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return request.resource ~= nil end },
  { level = "Metadata", omitStages = {["RequestReceived"] = true}, omitManagedFields = true,
    matches = function(request) return (request.verb == "get" or request.verb == "post") end },
}

local KEEPS_ENV, QUOTING_FIELDS = false, { "message", "details" }
local QUOTES = {
  { bodies = { "requestObject", "responseObject" }, matches = function(request) return request.message ~= nil and (request.verb == "create" or request.verb == "update" or request.verb == "patch") and (request.resource == "secrets" or request.resource == "tokenreviews" or request.resource == "oauthclients") end },
  { bodies = { "requestObject", "responseObject" }, matches = function(request) return request.message ~= nil and (request.verb == "create" or request.verb == "update" or request.verb == "patch") and (request.message:find(".env: ", 1, true) or request.message:find(".env of type", 1, true) or request.message:find("env:map[", 1, true) or request.message:find(".env.value of type", 1, true) or request.message:find("].value: expected string", 1, true) or request.message:find("].name: Required value", 1, true) or request.message:find("[map[name:", 1, true) or request.message:find("map[value:", 1, true)) end },
  { bodies = { "responseObject" }, matches = function(request) return request.message ~= nil and (request.verb == "create" or request.verb == "update" or request.verb == "patch") and (request.message:find("patch: Invalid value: ", 1, true) or request.message:find("Env:", 1, true) or request.message:find("\034Env\034:", 1, true) or request.message:find("\034env\034:", 1, true) or request.message:find(".env[name=", 1, true) or request.message:find("pod updates may not change fields", 1, true)) end },
}

local ESCAPES = { b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }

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

-- Returns the value that begins at a position, and the position after it. Numbers, booleans and null are all true.
-- layouts receives the members of each object and list. Deeply nested ones are true too, so that a client cannot overflow the stack.
local function decode(text, at, layouts, depth)
  local first = text:sub(at, at)
  if first == '"' then
    local last = text:find('["\\]', at + 1)
    while text:sub(last, last) == "\\" do last = text:find('["\\]', last + 2) end
    return unescape(text:sub(at + 1, last - 1)), last + 1
  end
  local close = first == "{" and "}" or first == "[" and "]"
  if not close then return true, text:match("^[%w.+-]+()", at) + 0 end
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

-- A value may be removed, or replaced by a string.
local function encode(text, value, layouts)
  local parts, members = {}, layouts[value]
  for _, member in ipairs(members) do
    local now, name = value[member.key], text:sub(member.start, member.value_start - 1)
    if type(now) == "table" then
      parts[#parts + 1] = name .. encode(text, now, layouts)
    elseif now == member.value then
      parts[#parts + 1] = text:sub(member.start, member.after - 1)
    elseif now ~= nil then
      parts[#parts + 1] = name .. '"' .. now:gsub('[%c"\\]', function(byte) return ("\\u%04x"):format(byte:byte()) end) .. '"'
    end
  end
  return members.open .. table.concat(parts, ",") .. members.close
end

local function field(owner, name)
  return type(owner) == "table" and owner[name] or nil
end

local function fields(owner, name)
  return type(field(owner, name)) == "table" and owner[name] or {}
end

local function request_of(event)
  local reference, username = fields(event, "objectRef"), field(event.user, "username")
  local request = { verb = event.verb, resource = reference.resource, groups = {} }
  for _, name in ipairs({ "apiGroup", "namespace", "subresource", "name" }) do request[name] = reference[name] or "" end
  -- The name of a new object comes from its body, which rules do not see.
  if event.verb == "create" and request.subresource == "" then request.name = "" end
  request.target = request.subresource == "" and request.resource or (request.resource or "") .. "/" .. request.subresource
  request.path = (event.requestURI or ""):match("^[^?]*"):gsub("%%(%x%x)", function(code) return string.char(tonumber(code, 16)) end)
  if type(field(event.responseStatus, "message")) == "string" then request.message = event.responseStatus.message end
  if username and username ~= "" then
    request.username = username
    for _, group in ipairs(fields(event.user, "groups")) do request.groups[group] = true end
  end
  return request
end

-- Blanks the values of env, also in a JSON patch, and in the JSON of an annotation. Returns whether it has changed anything.
local function blank_env(owner, is_env)
  if type(owner) ~= "table" then return false end
  local path, changed = type(owner.path) == "string" and owner.path or "", false
  if (is_env or path:find("/env/%d+/value$")) and type(owner.value) == "string" and owner.value ~= "" then
    owner.value, changed = "", true
  end
  for name, value in pairs(owner) do
    if type(value) == "string" and value:find('^{.*["/]env["/]') then
      local layouts = {}
      local is_read, inner = pcall(decode, value, 1, layouts, 0)
      if is_read and blank_env(inner) then owner[name], changed = encode(value, inner, layouts) .. value:match("%s*$"), true end
    else
      local is_entry = name == "env" or (is_env and type(name) == "number") or (name == "value" and (path .. "/"):find("/env/"))
      changed = blank_env(value, is_entry) or changed
    end
  end
  return changed
end

-- Returns nil to drop the event. Otherwise it shortens the event, and returns whether that has changed it.
local function apply(event)
  local request, decision = request_of(event), nil
  for _, rule in ipairs(RULES) do
    if rule.matches(request) then decision = rule break end
  end
  if not decision or decision.level == "None" or decision.omitStages[event.stage] then return nil end
  local changed = false
  local function remove(owner, name)
    if field(owner, name) ~= nil then owner[name], changed = nil, true end
  end
  if decision.level ~= "RequestResponse" and event.level ~= "Metadata" and event.level ~= decision.level then
    event.level, changed = decision.level, true
    remove(event, "responseObject")
    if decision.level == "Metadata" then
      remove(event, "requestObject")
      for name in pairs(fields(event, "annotations")) do
        if starts_with(name, "patch.webhook.admission.k8s.io/") then remove(event.annotations, name) end
      end
      if next(fields(event, "annotations")) == nil then remove(event, "annotations") end
    end
  end
  if decision.omitManagedFields then
    -- A patch is recorded as it was sent.
    if event.verb ~= "patch" then remove(field(event.requestObject, "metadata"), "managedFields") end
    remove(field(event.responseObject, "metadata"), "managedFields")
    for _, item in ipairs(fields(event.responseObject, "items")) do remove(field(item, "metadata"), "managedFields") end
    for _, row in ipairs(fields(event.responseObject, "rows")) do
      remove(field(field(row, "object"), "metadata"), "managedFields")
    end
  end
  for _, rule in ipairs(QUOTES) do
    if rule.matches(request) then
      for _, name in ipairs(QUOTING_FIELDS) do remove(event.responseStatus, name) end
      for _, name in ipairs(rule.bodies) do remove(event, name) end
    end
  end
  return not KEEPS_ENV and blank_env(event) or changed
end

local function read(text, layouts)
  local is_read, decoded, after = pcall(decode, text, text:find("%S"), layouts, 0)
  return is_read and not text:find("%S", after) and decoded
end

-- Returns nil to drop the record. Otherwise it returns what is left of a value, and whether that differs.
local function filtered(value)
  local event, text, layouts = value, value, {}
  if type(value) == "string" and value:find('"auditID"', 1, true) then
    event = read(value, layouts)
    -- An event that was cut keeps the fields before its bodies.
    local head = not event and (value:match('^(.-}),"re%a+Object":') or value:match('^(.-),"responseStatus":{'))
    if head then
      text = head .. ',"annotations":{"audit.k8s.io/truncated":"true"}}'
      event = read(text, layouts)
    end
  end
  if field(event, "auditID") == nil then return value, false end
  local changed = apply(event)
  if changed == nil then return nil end
  return changed and event ~= value and encode(text, event, layouts) or text, changed or text ~= value
end

-- The first result is -1 to drop the record, 0 to keep it as it is, and 2 to replace it.
function audit_policy(tag, timestamp, record)
  local kept, changed = filtered(record)
  if kept == nil then return -1, timestamp, record end
  for name, value in pairs(record) do
    -- A client chooses the fields of its event, so one that looks like another event must not drop it.
    if record.auditID == nil or name == "log" or name == "message" then
      local left, is_shorter = filtered(value)
      if left == nil then return -1, timestamp, record end
      record[name], changed = left, changed or is_shorter
    end
  end
  return changed and 2 or 0, timestamp, record
end
