-- The action `http-request lua.quorate ADDRESS:PORT` of quorate.cfg, which asks the access gateway about a request.
-- After a 200 it sets the variables txn.quorate_*. Any other answer goes to the visitor. After an error
-- txn.quorate_allowed stays unset, and quorate.cfg refuses the request.

-- These describe one connection or one body, and are copied in neither direction.
local not_copied = {
  ["connection"] = true, ["content-length"] = true, ["expect"] = true, ["keep-alive"] = true, ["te"] = true,
  ["transfer-encoding"] = true, ["upgrade"] = true,
}

local function question(txn, headers)
  local lines = {
    "GET /v1/forward HTTP/1.1",
    "connection: close",
    "x-forwarded-method: " .. txn.sf:method(),
    "x-forwarded-uri: " .. txn:get_var("txn.quorate_target"),
  }
  for name, values in pairs(headers) do
    if not not_copied[name] then
      -- HAProxy numbers a header's values from 0.
      for i = 0, #values do table.insert(lines, name .. ": " .. values[i]) end
    end
  end
  return table.concat(lines, "\r\n") .. "\r\n\r\n"
end

-- Returns the status, the headers as lists by lower-case name, and the body. The gateway never sends chunks.
local function ask(socket, address, text)
  socket:settimeout(5)
  assert(socket:connect(address))
  assert(socket:send(text))
  local status = assert(assert(socket:receive("*l")):match("^HTTP/1%.[01] (%d%d%d)"), "no status line")
  local headers = {}
  while true do
    local line = assert(socket:receive("*l"))
    if line == "" then break end
    local name, value = line:match("^([^:]+):%s*(.*)$")
    name = name:lower()
    headers[name] = headers[name] or {}
    table.insert(headers[name], value)
  end
  local length = tonumber(headers["content-length"][1])
  return tonumber(status), headers, length > 0 and assert(socket:receive(length)) or ""
end

-- The application could reuse the gateway's cookies, so it gets only the others.
local function other_cookies(lines)
  local others = {}
  for cookie in (lines and table.concat(lines, ";", 0) or ""):gmatch("[^;%s][^;]*") do
    if not cookie:find("^__Host%-quorate%-") then table.insert(others, cookie) end
  end
  return table.concat(others, "; ")
end

core.register_action("quorate", {"http-req"}, function(txn, address)
  local request = txn.http:req_get_headers()
  local is_head = txn.sf:method() == "HEAD"
  local socket = core.tcp()
  local answered, status, headers, body = pcall(ask, socket, address, question(txn, request))
  socket:close()
  if not answered then
    txn:Warning("no answer from the access gateway at " .. address .. ": " .. tostring(status))
  elseif status == 200 then
    for _, name in ipairs({"subject", "email", "groups"}) do
      txn:set_var("txn.quorate_" .. name, (headers["quorate-" .. name] or {""})[1])
    end
    txn:set_var("txn.quorate_other_cookies", other_cookies(request["cookie"]))
    txn:set_var("txn.quorate_allowed", true)
  else
    for name in pairs(not_copied) do headers[name] = nil end
    txn:done(txn:reply({status = status, headers = headers, body = is_head and "" or body}))
  end
end, 1)
