# The same for ingress-nginx in Kubernetes. The gateway is the service `quorate-gateway` here: its gateway.toml says
# `listen = "0.0.0.0:8180"`, and `trusted` has the network of the controller's pods and nobody else's. Without snippets, which
# are off by default, one cookie can't be taken out of many: give each program a host of its own, since the cookies of the login
# page open every door of theirs.
#
# A refused visitor gets nginx's own 403, without the code, which is in the gateway's log. `custom-http-errors` is no cure,
# because it also replaces the application's own 403.
#
# An open WebSocket outlives a revocation or a logout. `kubectl rollout restart` of the controller closes them all, after the
# `worker-shutdown-timeout` of its ConfigMap.
#
# ingress-nginx has had no security fixes since March 2026. For a new cluster, use Envoy or Traefik.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wiki
  annotations:
    # `$host` at the end is the site that answers. In the header Host a client can write another one's name.
    nginx.ingress.kubernetes.io/auth-url: "http://quorate-gateway.default.svc.cluster.local:8180/v1/ingress-nginx/$host"
    nginx.ingress.kubernetes.io/auth-response-headers: "Quorate-Subject,Quorate-Email,Quorate-Groups"
    # With [login] in gateway.toml; without it leave both out. They turn every 401 into a redirect, so leave them out also
    # where git or another origin's scripts must see the 401.
    nginx.ingress.kubernetes.io/auth-signin: "https://$host/quorate/login?to=$request_uri"
    nginx.ingress.kubernetes.io/auth-signin-redirect-param: "to"
    nginx.ingress.kubernetes.io/upstream-vhost: "wiki.example.com"
    # Over a connection that a program has turned into HTTP/2 any page could be asked for, without anybody asking the gateway.
    # Leave it out for a program with WebSockets, if that takes no HTTP/2 without TLS.
    nginx.ingress.kubernetes.io/connection-proxy-header: "keep-alive"
    nginx.ingress.kubernetes.io/proxy-body-size: "100m"
    # The gateway's headers can hold a URL of 8 KB.
    nginx.ingress.kubernetes.io/proxy-buffer-size: "16k"
    nginx.ingress.kubernetes.io/proxy-busy-buffers-size: "32k"
    # Also how long a WebSocket may be quiet.
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    # Origins whose scripts may call this site (CORS).
    #nginx.ingress.kubernetes.io/enable-cors: "true"  # cors
    #nginx.ingress.kubernetes.io/cors-allow-origin: "https://app.example.com"  # cors
    #nginx.ingress.kubernetes.io/cors-expose-headers: "WWW-Authenticate"  # cors
    # A stripped prefix, with the path `/tools/(.*)` of type ImplementationSpecific below: the gateway judges /tools/x, and
    # the application gets /x.
    #nginx.ingress.kubernetes.io/rewrite-target: "/$1"
spec:
  ingressClassName: nginx
  tls: [{hosts: [wiki.example.com], secretName: wiki-tls}]
  rules:
    - host: wiki.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: wiki, port: {number: 8080}}}}
---
# What people and their browsers ask of the gateway itself: challenges, sessions, the login.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wiki-quorate
  annotations:
    nginx.ingress.kubernetes.io/proxy-buffer-size: "16k"
    nginx.ingress.kubernetes.io/proxy-busy-buffers-size: "32k"
    nginx.ingress.kubernetes.io/upstream-vhost: "wiki.example.com"
spec:
  ingressClassName: nginx
  tls: [{hosts: [wiki.example.com], secretName: wiki-tls}]
  rules:
    - host: wiki.example.com
      http:
        paths:
          - {path: /quorate/, pathType: Prefix, backend: {service: {name: quorate-gateway, port: {number: 8180}}}}
---
# Proofs are for the gateway, and not for the programs behind it: the controller's own ConfigMap says
# `proxy-set-headers: default/not-for-programs`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: not-for-programs
data:
  Quorate-Attestation: ""
  Quorate-Session: ""
  # With bearer tokens. This affects every site of the controller; for one site, add Authorization to its
  # auth-response-headers instead.
  #Authorization: ""  # bearer
  # The controller sets X-Real-IP, X-Scheme and X-Forwarded-For, -Host, -Port, -Proto and -Scheme itself, as long as
  # `use-forwarded-headers` is off. Add any other header that your application trusts.
  Forwarded: ""
  X-Forwarded-Prefix: ""
  X-Forwarded-Protocol: ""
  X-Forwarded-Server: ""
  X-Forwarded-Ssl: ""
  X-Forwarded-User: ""
  X-Client-IP: ""
  True-Client-IP: ""
  # Some applications take path and method from these, and not from the request that was judged.
  X-Forwarded-Method: ""
  X-Forwarded-Uri: ""
  X-Script-Name: ""
  X-HTTP-Method: ""
  X-Method-Override: ""
  X-Original-URI: ""
  X-Original-URL: ""
  X-Rewrite-URL: ""
  X-HTTP-Method-Override: ""
