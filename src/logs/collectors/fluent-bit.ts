import type { AuditPolicy } from '../../policy/types.ts';
import { renderCondition, type Language } from './language.ts';
import { LUA_JSON } from './lua-json.ts';
import { renderLuaRedaction } from './lua-redaction.ts';
import { REDACTED_EVENT } from '../redaction/marks.ts';
import { REDACTION, toFilterRules, type FilterRule } from './filter-rules.ts';

const LUA: Language = {
  and: (conditions) => conditions.join(' and '),
  or: 'or',
  compare: {
    is: (field, text) => `request.${field} == ${text}`,
    includes: (field, text) => `request.${field}[${text}]`,
    startsWith: (field, text) => `starts_with(request.${field}, ${text})`,
    exists: (field) => `request.${field} ~= nil`,
    isMissing: (field) => `request.${field} == nil`,
  },
  quote,
};

/** Escapes non-ASCII and special bytes, including `$`, because Fluent Bit expands `${NAME}` in inline scripts. */
function quote(text: string): string {
  const characters = [...Buffer.from(text)].map((byte) => {
    const character = String.fromCharCode(byte);
    return /[ !#%-[\]-~]/.test(character) ? character : `\\${String(byte).padStart(3, '0')}`;
  });
  return `"${characters.join('')}"`;
}

const HEADER = `-- An audit policy as a Lua filter for Fluent Bit:
--   - name: lua
--     match: audit
--     script: filter.lua
--     call: audit_policy
--     time_as_table: true
--     enable_flb_null: true
-- The record, or one of its fields, must be one event: parsed, or as text. Other records pass unchanged.
-- Prefer text, and parse after the filter. If a parsed event is shortened, Fluent Bit rounds its numbers above 2^53.`;

const FIELDS = `local function field(owner, name)
  return type(owner) == "table" and owner[name] or nil
end

local function fields(owner, name)
  return type(field(owner, name)) == "table" and owner[name] or {}
end`;

const APPLY = String.raw`local function request_of(event)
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
  local is_failed = ${renderCondition(REDACTION.isFailedWrite, LUA)}
  local redacted = is_failed and redact_error(event)
  if is_failed and event.requestObject ~= nil and ${renderCondition(REDACTION.isCredential, LUA)} then
    event.requestObject, redacted = nil, true
  end
  redacted = not KEEPS_ENV and blank_secrets(event, ${renderCondition(REDACTION.isConnection, LUA)}) or redacted
  if redacted then
    event.annotations = fields(event, "annotations")
    event.annotations["${REDACTED_EVENT}"] = "true"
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
end`;

/** Renders a script for Fluent Bit's `lua` filter. */
export function renderFluentBitScript(policy: AuditPolicy, keepsEnv: boolean): string {
  return `${HEADER}

local function starts_with(text, prefix)
  return text:sub(1, #prefix) == prefix
end

local RULES = {
${toFilterRules(policy).map(renderRule).join('')}}

local KEEPS_ENV = ${keepsEnv}

${LUA_JSON}

${FIELDS}

${renderLuaRedaction(quote)}

${APPLY}
`;
}

function renderRule({ conditions, decision: { level, omitStages, omitManagedFields } }: FilterRule): string {
  const matches = conditions.map((term) => renderCondition(term, LUA)).join(' and ') || 'true';
  const stages = omitStages.map((stage) => `[${quote(stage)}] = true`).join(', ');
  return `  { level = ${quote(level)}, omitStages = {${stages}}, omitManagedFields = ${omitManagedFields},
    matches = function(request) return ${matches} end },
`;
}
