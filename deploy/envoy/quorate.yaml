# A web site behind an access gateway, for Envoy: `envoy -c quorate.yaml`. ext_authz asks the gateway about every request.
# Envoy's user must be in the group quorate-ask, and be allowed to read the key and to listen on port 443.
#
# An open WebSocket outlives a revocation or a logout. Restart Envoy to close them all, or bound their life with
# max_stream_duration below. Clients that reconnect are checked again.
static_resources:
  listeners:
    - name: public
      address: {socket_address: {address: 0.0.0.0, port_value: 443}}
      filter_chains:
        - transport_socket:
            name: envoy.transport_sockets.tls
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
              common_tls_context:
                alpn_protocols: [h2, http/1.1]
                tls_certificates:
                  - certificate_chain: {filename: /etc/ssl/certs/wiki.example.com.pem}
                    private_key: {filename: /etc/ssl/private/wiki.example.com.key}
                # To ask for client certificates. gateway.toml then needs `certificate_header = "x-forwarded-client-cert"`.
                #validation_context: {trusted_ca: {filename: /etc/ssl/client-roots.pem}}  # certificates
          filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: public
                # Envoy is the edge: it doesn't believe a visitor's x-envoy-…, x-forwarded-proto or x-forwarded-client-cert.
                use_remote_address: true
                forward_client_cert_details: SANITIZE_SET
                set_current_client_cert_details: {cert: true}
                # The gateway judges `%2F`, `//` and `..` itself. So make a path public there, and not by a route here.
                normalize_path: false
                merge_slashes: false
                path_with_escaped_slashes_action: KEEP_UNCHANGED
                request_headers_timeout: 10s
                stream_idle_timeout: 3600s  # how long a WebSocket or a slow answer may be quiet
                #common_http_protocol_options: {max_stream_duration: 3600s}  # bound
                upgrade_configs: [{upgrade_type: websocket}]
                http_filters:
                  - name: envoy.filters.http.cors
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.Cors}
                  - name: remove_claims
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
                      default_source_code:
                        inline_string: |
                          local claims = {
                            -- The identity comes from the gateway alone. Many applications read `_` and `.` as `-`.
                            "^quorate%-subject$", "^quorate%-email$", "^quorate%-groups$", "[_.]",
                            -- Where a request came from. Add any other header that your application trusts.
                            "^forwarded$", "^x%-forwarded%-", "^x%-real%-ip$", "%-client%-ip$", "^x%-scheme$",
                            -- Some applications take path and method from these, and not from the request that was judged.
                            "^x%-original%-", "^x%-rewrite%-url$", "^x%-script%-name$", "^x%-http%-method", "^x%-method%-override$",
                          }
                          local set_by_envoy = {["x-forwarded-proto"] = true, ["x-forwarded-client-cert"] = true}
                          function envoy_on_request(request)
                            local headers, found = request:headers(), {}
                            for name in pairs(headers) do
                              for _, claim in ipairs(claims) do
                                if name:find(claim) and not set_by_envoy[name] then found[name] = true end
                              end
                            end
                            for name in pairs(found) do headers:remove(name) end
                          end
                  - name: envoy.filters.http.ext_authz
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
                      transport_api_version: V3
                      failure_mode_allow: false  # a gateway that is down lets nobody in
                      status_on_error: {code: ServiceUnavailable}
                      allowed_headers:
                        patterns:
                          - {exact: authorization}
                          - {exact: cookie}
                          - {exact: dpop}
                          - {exact: x-forwarded-client-cert}
                          - {exact: x-forwarded-proto}
                          - {prefix: quorate-}
                          # whether it is a browser, a script or git
                          - {exact: accept}
                          - {exact: origin}
                          - {exact: user-agent}
                          - {prefix: sec-fetch-}
                      http_service:
                        server_uri: {uri: "http://quorate-gateway", cluster: quorate_gateway, timeout: 5s}
                        path_prefix: /v1/envoy
                        # Without allowed_client_headers, a refusal reaches the visitor with all its headers.
                        authorization_response:
                          allowed_upstream_headers:
                            patterns: [{exact: quorate-subject}, {exact: quorate-email}, {exact: quorate-groups}]
                  # The application could reuse the gateway's cookies, so it gets only the others.
                  - name: remove_cookies
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
                      default_source_code:
                        inline_string: |
                          function envoy_on_request(request)
                            local headers, others = request:headers(), {}
                            for name, value in pairs(headers) do
                              if name == "cookie" then
                                for cookie in value:gmatch("[^;%s][^;]*") do
                                  if not cookie:find("^__Host%-quorate%-") then table.insert(others, cookie) end
                                end
                              end
                            end
                            headers:remove("cookie")
                            if #others > 0 then headers:add("cookie", table.concat(others, "; ")) end
                          end
                  - name: envoy.filters.http.router
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
                route_config:
                  request_headers_to_add:
                    - header: {key: x-forwarded-for, value: "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"}
                    - header: {key: x-forwarded-host, value: "%REQ(:authority)%"}
                  virtual_hosts:
                    - name: wiki
                      # On another port than 443, list only the name with that port.
                      domains: ["wiki.example.com", "wiki.example.com:443"]
                      routes:
                        # The gateway's own pages: challenges, sessions, the login, /quorate/ready.
                        - match: {prefix: /quorate/}
                          route: {cluster: quorate_gateway, timeout: 60s}
                          typed_per_filter_config:
                            envoy.filters.http.ext_authz:
                              "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthzPerRoute
                              disabled: true
                            remove_cookies:
                              "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.LuaPerRoute
                              disabled: true
                        - match: {prefix: /}
                          route:
                            cluster: wiki
                            timeout: 0s  # by default a whole answer may take 15 seconds
                            # A stripped prefix: the gateway judges /tools/x, and the application gets /x.
                            #regex_rewrite: {pattern: {regex: ^/tools/}, substitution: /}  # prefix
                          # Credentials are for the gateway. At a site with bearer tokens, that includes Authorization.
                          request_headers_to_remove:
                            - quorate-attestation
                            - quorate-session
                            #- authorization  # bearer
                          typed_per_filter_config:
                            # Origins whose scripts may call this site (CORS). Envoy answers their preflights, which carry
                            # no credentials, and lets them read every answer, including the gateway's 401 and 403.
                            envoy.filters.http.cors:
                              "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy
                              #allow_origin_string_match: [{exact: "https://app.example.com"}]  # cors
                              allow_credentials: true
                              allow_methods: GET, POST, PUT, PATCH, DELETE
                              allow_headers: Authorization, Content-Type
                              expose_headers: Quorate-Reason, WWW-Authenticate
  # A request gets 503 if the server closes an unused connection just as Envoy reuses it. With idle_timeout Envoy closes first.
  clusters:
    - name: quorate_gateway
      connect_timeout: 2s
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http_protocol_options: {}}
          common_http_protocol_options: {idle_timeout: 1s}
      load_assignment:
        cluster_name: quorate_gateway
        endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /run/quorate-gateway/socket}}}}]}]
    - name: wiki
      connect_timeout: 2s
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http_protocol_options: {}}
          common_http_protocol_options: {idle_timeout: 1s}
      load_assignment:
        cluster_name: wiki
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 8080}}}}]}]
