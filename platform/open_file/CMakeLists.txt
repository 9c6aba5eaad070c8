# An open file of the operating system, closed once, and read with a limit.
quorate_module(platform/open_file SOURCES open_file.cpp PUBLIC quorate::crypto_base PRIVATE quorate::platform_text)
