import { formatOpening, OPENINGS, PLACEHOLDERS, VALIDATION_FAILURE } from '../redaction/errors.ts';
import { REDACTED } from '../redaction/marks.ts';
import { PASSWORD_NAMES } from '../redaction/passwords.ts';

const LUA_PLACEHOLDERS = { ...PLACEHOLDERS, NAME: `[^"'\\]*` };
const escape = (text: string): string => text.replaceAll(/[.()-]/g, '%$&');

/** Renders the functions `redact_error` and `blank_secrets`, which change an event in place, and return whether they have changed it. */
export function renderLuaRedaction(quote: (text: string) => string): string {
  const openings = OPENINGS.map((opening) => quote(`^${formatOpening(opening, escape, LUA_PLACEHOLDERS)}`));
  return String.raw`local REDACTED, VALIDATION_FAILURE = ${quote(REDACTED)}, ${quote(VALIDATION_FAILURE)}
local PASSWORD_NAMES = { ${PASSWORD_NAMES.map(quote).join(', ')} }
-- A failed write keeps only these openings of its message, which are known to quote no value.
local OPENINGS = {
${openings.map((opening) => `  ${opening},\n`).join('')}}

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
end`;
}
