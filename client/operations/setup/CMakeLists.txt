# Takes a new quorum into service: the usual roots, the renewal timer's home, and the files for Prometheus.
quorate_module(client/operations/setup
  SOURCES alerts.cpp renewal.cpp usual_roots.cpp
  PUBLIC quorate::client_operations_roots quorate::proto_card
  PRIVATE quorate::client_roster)

# The program carries the rules, so that they always name the metrics of its own release.
set(rules_file ${PROJECT_SOURCE_DIR}/deploy/prometheus/quorate.rules.yml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${rules_file})
file(READ ${rules_file} alert_rules)
configure_file(alert_rules.h.in ${CMAKE_CURRENT_BINARY_DIR}/made/alert_rules.h @ONLY)
target_include_directories(quorate_client_operations_setup PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/made)
