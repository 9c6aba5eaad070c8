# What `cmake --install build/release --prefix P` puts where. Each program is a component with all that belongs to it,
# and a Debian package of the same name (debian/). After `script/build` nothing is missing.
#
# quorate_install(quorate-node UNITS <file> ... EXAMPLES <file or folder> ...): files of deploy/.
function(quorate_install program)
  cmake_parse_arguments(INSTALL "" "" "UNITS;EXAMPLES" ${ARGN})
  set(deploy ${PROJECT_SOURCE_DIR}/deploy)
  install(TARGETS ${program} DESTINATION bin COMPONENT ${program})
  if(APPLE)
    set(INSTALL_UNITS "")
  endif()
  if(INSTALL_UNITS)
    install(FILES ${deploy}/systemd/${program}.sysusers DESTINATION lib/sysusers.d RENAME ${program}.conf
      COMPONENT ${program})
    install(FILES ${deploy}/systemd/${program}.tmpfiles DESTINATION lib/tmpfiles.d RENAME ${program}.conf
      COMPONENT ${program})
  endif()
  list(TRANSFORM INSTALL_EXAMPLES PREPEND ${deploy}/)
  foreach(example ${INSTALL_EXAMPLES})
    install(DIRECTORY ${example} DESTINATION share/doc/${program}/examples COMPONENT ${program})
  endforeach()
  # What depends on the prefix, which is known only when it is installed, and what the program writes itself.
  list(TRANSFORM INSTALL_UNITS PREPEND ${deploy}/systemd/)
  install(CODE "
    set(program ${program})
    set(executable \"$<TARGET_FILE:${program}>\")
    set(units \"${INSTALL_UNITS}\")
    set(completion \"${deploy}/completion\")
    include(\"${PROJECT_SOURCE_DIR}/cmake/InstallTexts.cmake\")" COMPONENT ${program})
endfunction()

quorate_install(quorate
  UNITS quorate-krl.service quorate-krl.timer quorate-refresh.service quorate-refresh.timer quorate-renew.service quorate-renew.timer
        quorate-certs.service quorate-certs.timer quorate-tls@.service quorate-tls@.timer
        quorate-krl-fetch.service quorate-krl-fetch.timer quorate-ssh-host.service quorate-ssh-host.timer user/quorate-agent.service
  EXAMPLES cosign prometheus settings sshd systemd/quorate-renew.service.d)
install(DIRECTORY ${PROJECT_BINARY_DIR}/lib/quorate DESTINATION lib COMPONENT quorate)
install(PROGRAMS ${PROJECT_BINARY_DIR}/bin/sigstore-kms-quorate DESTINATION bin COMPONENT quorate)
install(FILES README.md SECURITY.md CONTRIBUTING.md LICENSE proto/wire/quorate.proto DESTINATION share/doc/quorate COMPONENT quorate)
install(DIRECTORY docs DESTINATION share/doc/quorate COMPONENT quorate)
if(QUORATE_KEY_IMPORT)
  install(TARGETS quorate-read-key DESTINATION libexec/quorate COMPONENT quorate)
endif()
if(QUORATE_CLIENT_ONLY)
  return()
endif()

quorate_install(quorate-node
  UNITS quorate-node@.service
  EXAMPLES compose haproxy kubernetes polkit systemd/drop-in)
quorate_install(quorate-gateway
  UNITS quorate-gateway.service
  EXAMPLES caddy envoy haproxy-gateway ingress-nginx nginx sshd traefik)
quorate_install(quorate-acme
  UNITS quorate-acme.service)
quorate_install(quorate-prober
  UNITS quorate-prober@.service quorate-prober@.socket)
quorate_install(quorate-sim)
install(TARGETS quorate-sim-real DESTINATION libexec/quorate COMPONENT quorate-sim)
install(DIRECTORY docs/scenarios/ DESTINATION share/doc/quorate-sim/examples COMPONENT quorate-sim)
install(PROGRAMS deploy/notify/notify-chat deploy/notify/notify-mail DESTINATION libexec/quorate COMPONENT quorate-node)

# What `script/build` makes for those who want to use it.
add_custom_target(programs DEPENDS quorate quorate-read-key quorate-node quorate-gateway quorate-acme quorate-prober quorate-sim)
