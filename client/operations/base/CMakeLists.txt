# What every operation needs: the client with its home and connections, errors, the observer, periods of time.
quorate_module(client/operations/base
  SOURCES client.cpp default_root.cpp error.cpp newcomer.cpp roster_changes.cpp successor.cpp validity.cpp
  PUBLIC quorate::client_coordinator quorate::client_driver quorate::client_home quorate::client_status quorate::proto_layout
         quorate::proto_x509
  PRIVATE quorate::client_roster quorate::platform_text quorate::proto_card sodium)
