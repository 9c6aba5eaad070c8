# The checks that the compiler and the linker add to a release. tests/lint/hardening_test.py sees that they work.
include(CheckCXXCompilerFlag)
include(CheckCXXSourceCompiles)
include(CheckPIESupported)
set(CMAKE_TRY_COMPILE_CONFIGURATION Release)

check_pie_supported()
if(APPLE)
  add_compile_options("SHELL:-U_LIBCPP_HARDENING_MODE -D_LIBCPP_HARDENING_MODE=_LIBCPP_HARDENING_MODE_FAST")
else()
  add_link_options(-Wl,-z,relro,-z,now)
endif()
add_compile_options(-fstack-protector-strong -D_GLIBCXX_ASSERTIONS)

# Each where the compiler has it for this processor. -fcf-protection marks our own code, but Debian 12's start-up files
# lack the mark, so the linked program does not ask the processor to enforce it.
set(CMAKE_REQUIRED_FLAGS -Werror)
foreach(flag -fstack-clash-protection -ftrivial-auto-var-init=zero -fcf-protection -mbranch-protection=standard)
  string(MAKE_C_IDENTIFIER "QUORATE_HAS${flag}" is_known)
  check_cxx_compiler_flag(${flag} ${is_known})
  if(${is_known})
    add_compile_options(${flag})
  endif()
endforeach()

# Level 3 also checks sizes that are known only at run time. A distribution may have set a level already.
set(CMAKE_REQUIRED_FLAGS "-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3")
check_cxx_source_compiles("#include <cstring>\nstatic_assert(__USE_FORTIFY_LEVEL == 3);\nint main() {}" QUORATE_HAS_FORTIFY_3)
add_compile_options("SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=$<IF:$<BOOL:${QUORATE_HAS_FORTIFY_3}>,3,2>")
unset(CMAKE_REQUIRED_FLAGS)
