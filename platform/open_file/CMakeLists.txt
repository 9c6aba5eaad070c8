# An open file of the operating system, closed once.
quorate_room(platform/open_file SOURCES open_file.cpp)
