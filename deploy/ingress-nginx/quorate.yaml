# The same for ingress-nginx in Kubernetes. The gateway is the service `quorate-gateway` here: its gateway.toml says
# `listen = "0.0.0.0:8180"`, and `trusted` has the network of the controller's pods and nobody else's. Without snippets, which
# are off by default, one cookie can't be taken out of many: give each program a host of its own, since the cookies of the login
# page open every door of theirs.
#
# ingress-nginx has had no security fixes since March 2026. For a new cluster, use Envoy or Traefik.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wiki
  annotations:
    # `$host` at the end is the site that answers. In the header Host a client can write another one's name.
    nginx.ingress.kubernetes.io/auth-url: "http://quorate-gateway.default.svc.cluster.local:8180/v1/ingress-nginx/$host"
    nginx.ingress.kubernetes.io/auth-response-headers: "Quorate-Subject"
    # With [login] in gateway.toml; without it leave both out. Programs find a 401 there.
    nginx.ingress.kubernetes.io/auth-signin: "https://$host/quorate/login?to=$request_uri"
    nginx.ingress.kubernetes.io/auth-signin-redirect-param: "to"
    nginx.ingress.kubernetes.io/upstream-vhost: "wiki.example.com"
    # Over a connection that a program has turned into HTTP/2 any page could be asked for, without anybody asking the gateway.
    # Leave it out for a program with WebSockets, if that takes no HTTP/2 without TLS.
    nginx.ingress.kubernetes.io/connection-proxy-header: "keep-alive"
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
  X-Original-URL: ""
  X-Rewrite-URL: ""
  X-HTTP-Method-Override: ""
