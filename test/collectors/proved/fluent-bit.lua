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

local KEEPS_ENV = false

local ESCAPES = { b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }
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
end

local function field(owner, name)
  return type(owner) == "table" and owner[name] or nil
end

local function fields(owner, name)
  return type(field(owner, name)) == "table" and owner[name] or {}
end

local REDACTED, VALIDATION_FAILURE = "REDACTED", "validation.policy.admission.k8s.io/validation_failure"
local PASSWORD_NAMES = { "password", "passwd", "passphrase", "pass", "pwd", "token", "secret", "credentials", "credential", "authorization", "_auth", "_key", "-key", "apikey", "accesskey", "secretkey", "privatekey", "accountkey" }
-- A failed write keeps only these openings of its message, which are known to quote no value.
local OPENINGS = {
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: User .*",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: user \034[^\034'\092]*\034 %(groups=[^)]*%) is attempting to grant RBAC permissions not currently held",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: violates PodSecurity .*",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: ValidatingAdmissionPolicy '[^\034'\092]*' with binding '[^\034'\092]*' denied request",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: ValidatingAdmissionPolicy '[^\034'\092]*' denied request",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: policy '[^\034'\092]*' with binding '[^\034'\092]*' denied request",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: policy \034[^\034'\092]*\034 denied request",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: exceeded quota: [A-Za-z0-9./-]*",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: failed quota: [A-Za-z0-9./-]*",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: unable to create new content in namespace [A-Za-z0-9./-]* because it is being terminated",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden: error looking up service account [A-Za-z0-9./-]*: serviceaccount \034[^\034'\092]*\034 not found",
  "^[A-Za-z0-9./-]* is forbidden: User .*",
  "^[A-Za-z0-9./-]* is forbidden: user \034[^\034'\092]*\034 %(groups=[^)]*%) is attempting to grant RBAC permissions not currently held",
  "^[A-Za-z0-9./-]* is forbidden: violates PodSecurity .*",
  "^[A-Za-z0-9./-]* is forbidden: ValidatingAdmissionPolicy '[^\034'\092]*' with binding '[^\034'\092]*' denied request",
  "^[A-Za-z0-9./-]* is forbidden: ValidatingAdmissionPolicy '[^\034'\092]*' denied request",
  "^[A-Za-z0-9./-]* is forbidden: policy '[^\034'\092]*' with binding '[^\034'\092]*' denied request",
  "^[A-Za-z0-9./-]* is forbidden: policy \034[^\034'\092]*\034 denied request",
  "^[A-Za-z0-9./-]* is forbidden: exceeded quota: [A-Za-z0-9./-]*",
  "^[A-Za-z0-9./-]* is forbidden: failed quota: [A-Za-z0-9./-]*",
  "^[A-Za-z0-9./-]* is forbidden: unable to create new content in namespace [A-Za-z0-9./-]* because it is being terminated",
  "^[A-Za-z0-9./-]* is forbidden: error looking up service account [A-Za-z0-9./-]*: serviceaccount \034[^\034'\092]*\034 not found",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is forbidden",
  "^forbidden: User .*",
  "^Unauthorized",
  "^admission webhook \034[^\034'\092]*\034 denied the request",
  "^Internal error occurred: failed calling webhook \034[^\034'\092]*\034",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is invalid: [^ ]*:",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 is invalid",
  "^failed to create typed patch object %([^ ]* [^ ]* [^ ]* %.[A-Za-z0-9./-]*:",
  "^failed to create typed patch object",
  "^[A-Za-z0-9./-]* in version \034[^\034'\092]*\034 cannot be handled as a [A-Za-z0-9./-]*: strict decoding error: unknown field \034[^\034'\092]*\034",
  "^[A-Za-z0-9./-]* in version \034[^\034'\092]*\034 cannot be handled as a [A-Za-z0-9./-]*",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 already exists",
  "^[A-Za-z0-9./-]* \034[^\034'\092]*\034 not found",
  "^Operation cannot be fulfilled on [A-Za-z0-9./-]* \034[^\034'\092]*\034: the object has been modified; please apply your changes to the latest version and try again",
  "^Operation cannot be fulfilled on [A-Za-z0-9./-]* \034[^\034'\092]*\034",
  "^Apply failed with [A-Za-z0-9./-]* conflict[A-Za-z0-9./-]*",
  "^Cannot evict pod as it would violate the pod's disruption budget%.",
  "^pod [A-Za-z0-9./-]* does not have a host assigned",
  "^container [A-Za-z0-9./-]* is not valid for pod [A-Za-z0-9./-]*",
  "^Timeout: request did not complete within [A-Za-z0-9./-]* timeout",
  "^etcdserver: request timed out",
}

-- Changes the JSON in a text.
local function change_json(text, change)
  local layouts = {}
  local is_read, inner = pcall(decode, text, 1, layouts, 0)
  if not is_read or type(inner) ~= "table" or not change(inner) then return text end
  return encode(text, inner, layouts) .. (text:match("\n$") or "")
end

local function blank_messages(list)
  for _, item in ipairs(list) do
    if field(item, "message") then item.message = REDACTED end
  end
  return true
end

local function redact_error(event)
  local status, known = event.responseStatus, nil
  for _, opening in ipairs(OPENINGS) do known = known or status.message:match(opening) end
  if known == status.message then return false end
  status.message, event.responseObject = known and known:gsub(":$", "") .. ": " .. REDACTED, nil
  if type(status.reason) == "string" and status.reason:find("%A") then status.reason = nil end
  blank_messages(fields(status.details, "causes"))
  local failure = field(event.annotations, VALIDATION_FAILURE)
  if type(failure) == "string" then event.annotations[VALIDATION_FAILURE] = change_json(failure, blank_messages) end
  return true
end

local function is_password(name)
  name = name:sub(-20):lower()
  for _, ending in ipairs(PASSWORD_NAMES) do
    if name:sub(-#ending) == ending then return true end
  end
end

-- A password ends before the first character that a shell interprets. If a path or another option follows an option, it is not a password.
local VALUE, OPTION_VALUE = "[%w_.~*!/:@=+%%^#?-]+", "[%w_~*!:@=+%%^#?][%w_.~*!/:@=+%%^#?-]*"
local function blank_argument(text, previous)
  if type(previous) == "string" and previous:find("^%-[%w_.-]*$") and is_password(previous) then
    text = text:gsub("^" .. OPTION_VALUE, REDACTED)
  end
  text = text:gsub("%f[^ ]((%-%-[%w_.-]+) +[\"']?)" .. OPTION_VALUE, function(lead, option)
    return is_password(option) and lead .. REDACTED or nil
  end)
  text = text:gsub("(://[%w_.%%~+-]*:)[%w_.~*!:=+%%^-]+@", "%1" .. REDACTED .. "@")
  local parts, copied = {}, 1
  for at, start in text:gmatch("()=[\"']?()") do
    local after = at >= copied and is_password(text:sub(math.max(1, at - 20), at - 1)) and text:match("^" .. VALUE .. "()", start)
    if after then parts[#parts + 1], copied = text:sub(copied, start - 1) .. REDACTED, after end
  end
  return table.concat(parts) .. text:sub(copied)
end

local function unescape_query(text)
  return (text:gsub("%+", " "):gsub("%%(%x%x)", function(code) return string.char(tonumber(code, 16)) end))
end

local function blank_query(uri)
  -- These commands may run what looks like a password.
  local command = unescape_query((uri:gsub("[?&]command=", "\n")))
  for name in command:gmatch("[\n;&|(\96] *\"?%$%{?([%w_]+)%f[^%w_/]") do
    if is_password(name) then return uri end
  end
  if command:find("%f[%w]env%s+%-u%s") or command:find("%f[%w]eval%s") and command:find("$", 1, true) then return uri end
  local previous
  return (uri:gsub("([?&][^?&=]*=)([^&]*)", function(name, encoded)
    local text = unescape_query(encoded)
    local blanked = is_password(name:sub(2, -2)) and text:gsub("^[^;]+", REDACTED) or blank_argument(text, previous)
    previous = name:sub(2) == "command=" and not encoded:find(";") and text or nil
    if blanked == text then return nil end
    return name .. blanked:gsub("[^%w_.~-]", function(byte) return ("%%%02X"):format(byte:byte()) end)
  end))
end

-- Each key leads from one place to the next, in a body as well as in the path of a JSON patch.
local PLACES = { env = "env or text", command = "arguments", args = "arguments", annotations = "annotations", openAPIV3Schema = "kept" }
local function enter(place, key)
  if place == "env" or place == "env or text" then
    return (key == "name" or key == "\36patch" or key == "valueFrom") and "kept" or "env"
  end
  if place == "kept" or place == "arguments" then return place end
  if place == "annotations" then return "annotation" end
  if place == "annotation" and key == "patch" then return "patch" end
  return PLACES[key] or "other"
end

local function locate(path)
  local place = "other"
  for key in (type(path) == "string" and path or ""):gmatch("/([^/]*)") do place = enter(place, key) end
  return place
end

local blank
local function blank_members(value, place, copies)
  local changed = false
  for key in pairs(value) do changed = blank(value, key, enter(place, key), copies) or changed end
  return changed
end

local function blank_patch(patch, copies)
  -- A value that the patch moves may be an image or a user by then, unless it stays inside env.
  for _, operation in ipairs(patch) do
    if field(operation, "from") and (locate(operation.from) ~= "env" or locate(operation.path) ~= "env") then return false end
  end
  local changed = false
  for _, operation in ipairs(patch) do
    changed = type(operation) == "table" and blank(operation, "value", locate(operation.path), copies) or changed
  end
  return changed
end

function blank(owner, key, place, copies)
  local value = owner[key]
  if value == nil or value == "" or value == NULL or value == flb_null or place == "kept" then return false end
  if type(value) == "table" then
    return (place == "patch" and blank_patch(value, copies)) or (place ~= "patch" and blank_members(value, place, copies))
  elseif place == "env" then
    owner[key] = REDACTED
  elseif place == "arguments" and type(value) == "string" then
    owner[key] = blank_argument(value, type(key) == "number" and owner[key - 1])
  elseif place == "annotation" and type(value) == "string" and copies < 3 and value:find("^{") then
    owner[key] = change_json(value, function(inner) return blank_members(inner, place, copies + 1) end)
  end
  return owner[key] ~= value
end

local function blank_secrets(event, is_connection)
  local uri = event.requestURI
  if is_connection and type(uri) == "string" then event.requestURI = blank_query(uri) end
  local changed = blank(event, "requestObject", field(event.requestObject, 1) and "patch" or "other", 0)
  changed = blank(event, "responseObject", "other", 0) or changed
  return blank(event, "annotations", "annotations", 0) or changed or event.requestURI ~= uri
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
  local is_failed = request.message ~= nil and (request.verb == "create" or request.verb == "update" or request.verb == "patch" or request.verb == "delete" or request.verb == "deletecollection" or request.subresource == "exec" or request.subresource == "attach" or request.subresource == "portforward" or request.subresource == "proxy")
  local redacted = is_failed and redact_error(event)
  if is_failed and event.requestObject ~= nil and (request.resource == "secrets" or request.resource == "tokenreviews" or request.resource == "oauthclients") then
    event.requestObject, redacted = nil, true
  end
  redacted = not KEEPS_ENV and blank_secrets(event, (request.subresource == "exec" or request.subresource == "attach" or request.subresource == "portforward" or request.subresource == "proxy")) or redacted
  if redacted then
    event.annotations = fields(event, "annotations")
    event.annotations["auditpolicy.dev/redacted"] = "true"
  end
  return redacted or changed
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
