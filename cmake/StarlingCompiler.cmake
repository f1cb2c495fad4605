# Sets starling_compiler_fault to why this C++ compiler can neither build nor link Starling, or to
# nothing. For Starling's own build, and installed for find_package(Starling).
block(PROPAGATE starling_compiler_fault)
  set(minimum_GNU 16)
  set(minimum_Clang 22)
  set(minimum "${minimum_${CMAKE_CXX_COMPILER_ID}}")
  set(needs "Starling needs GCC 16, or clang 22 with GCC 16's library, but ${CMAKE_CXX_COMPILER}")
  set(starling_compiler_fault "")
  if(NOT minimum OR CMAKE_CXX_COMPILER_VERSION VERSION_LESS minimum)
    set(starling_compiler_fault "${needs} is ${CMAKE_CXX_COMPILER_ID} \
${CMAKE_CXX_COMPILER_VERSION}. GCC comes from gcc.gnu.org, or as conda-forge's gxx_impl_linux-64. \
Name it in CXX, and configure again with --fresh.")
  elseif(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
    set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
    try_compile(is_new SOURCE_FROM_CONTENT library.cpp
      "#include <version>\nstatic_assert(_GLIBCXX_RELEASE >= 16);" NO_CACHE)
    if(NOT is_new)
      set(starling_compiler_fault "${needs} uses another library. Give it the option \
--gcc-install-dir, with the folder of `g++ -print-libgcc-file-name`.")
    endif()
  endif()
endblock()
