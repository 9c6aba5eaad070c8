# Logs a person in at an identity provider, and gets them an SSH certificate.
quorate_module(client/operations/login
  SOURCES browser.cpp last_login.cpp login.cpp provider_trip.cpp
  PUBLIC quorate::client_operations_signing quorate::proto_details quorate::proto_oidc
  PRIVATE quorate::client_login quorate::client_operations_certificates quorate::client_operations_join quorate::platform_open_file
          quorate::platform_process quorate::platform_settings quorate::platform_web quorate::proto_oidc_fetch)
