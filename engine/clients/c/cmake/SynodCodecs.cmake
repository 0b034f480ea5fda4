# synod_add_codecs(TARGET SCHEMA file.xml LANGUAGE C|CPP NAMESPACE name)
#
# Adds an interface library with the SBE codecs of a schema, which are generated during the build.
# Include them as "name/message.h". If SYNOD_CODECS_DIR has a directory TARGET, as the directory
# "codecs" of an earlier build has, those codecs are used instead, and Java is not needed.

set(SYNOD_CODECS_DIR "" CACHE PATH "Codecs from an earlier build, for a build without Java")
set(SYNOD_MAVEN_REPOSITORY "$ENV{HOME}/.m2/repository" CACHE PATH "Where Maven keeps sbe-tool")

function(_synod_find_jar result group artifact version)
  string(REPLACE "." "/" directory "${group}")
  set(jar "${SYNOD_MAVEN_REPOSITORY}/${directory}/${artifact}/${version}/${artifact}-${version}.jar")
  find_program(SYNOD_MAVEN mvn)
  if(NOT EXISTS "${jar}" AND SYNOD_MAVEN)
    message(STATUS "Fetching ${artifact} ${version} with Maven")
    execute_process(
      COMMAND "${SYNOD_MAVEN}" -B -q dependency:get "-Dartifact=${group}:${artifact}:${version}"
              "-Dmaven.repo.local=${SYNOD_MAVEN_REPOSITORY}"
      WORKING_DIRECTORY "${CMAKE_BINARY_DIR}")
  endif()
  if(NOT EXISTS "${jar}")
    message(FATAL_ERROR "${jar} is missing, and Maven could not fetch it. Install Maven, or set "
                        "SYNOD_CODECS_DIR to the directory \"codecs\" of an earlier build.")
  endif()
  set(${result} "${jar}" PARENT_SCOPE)
endfunction()

function(synod_add_codecs target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "SCHEMA;LANGUAGE;NAMESPACE" "")
  add_library(${target} INTERFACE)
  if(SYNOD_CODECS_DIR AND IS_DIRECTORY "${SYNOD_CODECS_DIR}/${target}")
    target_include_directories(${target} SYSTEM INTERFACE "${SYNOD_CODECS_DIR}/${target}")
    return()
  endif()

  find_program(SYNOD_JAVA java HINTS "$ENV{JAVA_HOME}/bin")
  if(NOT SYNOD_JAVA)
    message(FATAL_ERROR "Generating ${target} needs Java 17 or later. Install it, or set "
                        "SYNOD_CODECS_DIR to the directory \"codecs\" of an earlier build.")
  endif()
  _synod_find_jar(sbe uk.co.real-logic sbe-tool 1.38.1)
  _synod_find_jar(agrona org.agrona agrona 2.4.1)

  get_filename_component(schema "${arg_SCHEMA}" ABSOLUTE)
  set(directory "${CMAKE_BINARY_DIR}/codecs/${target}")
  file(MAKE_DIRECTORY "${directory}")
  add_custom_command(
    OUTPUT "${directory}/generated"
    COMMAND "${SYNOD_JAVA}" -XX:TieredStopAtLevel=1
            --add-opens java.base/jdk.internal.misc=ALL-UNNAMED -cp "${sbe}:${agrona}"
            "-Dsbe.target.language=${arg_LANGUAGE}" "-Dsbe.target.namespace=${arg_NAMESPACE}"
            "-Dsbe.output.dir=${directory}" -Dsbe.validation.stop.on.error=true
            uk.co.real_logic.sbe.SbeTool "${schema}"
    COMMAND "${CMAKE_COMMAND}" -E touch "${directory}/generated"
    DEPENDS "${schema}"
    COMMENT "Generating ${target}"
    VERBATIM)
  add_custom_target(${target}-generate DEPENDS "${directory}/generated")
  add_dependencies(${target} ${target}-generate)
  target_include_directories(${target} SYSTEM INTERFACE "${directory}")
endfunction()
