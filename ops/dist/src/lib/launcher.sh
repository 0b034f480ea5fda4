# The part of the launcher that bin/synod in the release archive and ops/synod in a source checkout
# share: it finds Java, assembles the JVM flags and starts the JVM. It needs only a POSIX shell.
# shellcheck shell=sh

fail() {
  printf 'synod: %s\n' "$1" >&2
  exit 1
}

# Every JVM reads these. They may hold a node's heap, agents, JMX port or GC log.
drop_jvm_variables() {
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
}

# Succeeds if a command line starts the main process of a node's unit or container. Any other command
# may run beside that process and with its environment, and must not take the same flags.
is_service() {
  [ "${1:-}" != --debug ] || shift
  case " $* " in
    *' -h '* | *' --help '*) return 1 ;;
    ' node '* | ' restore'*' --supervised '*) return 0 ;;
  esac
  return 1
}

# Sets $java to the executable and $release to its feature release, such as 17.
# $1 is the kind of installation that error messages ask for: JRE or JDK.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    java=$JAVA_HOME/bin/java
    [ -x "$java" ] || fail "JAVA_HOME=$JAVA_HOME has no bin/java: set it to a $1 17 or later, or unset it"
  else
    java=$(command -v java) || fail "no java found: install a $1 17 or later, or set JAVA_HOME to one"
  fi
  # Unlike -version, -fullversion loads the JVM's library without starting it.
  # The release is the first number in a line such as: openjdk full version "17.0.15+6".
  # Before Java 9 it was the second number: java full version "1.8.0_292-b10"
  release=$(drop_jvm_variables && "$java" -fullversion 2>&1) ||
    fail "$java does not run: set JAVA_HOME to a $1 17 or later"
  release=${release#* version \"}
  release=${release#1.}
  release=${release%%[!0-9]*}
  [ -n "$release" ] || fail "$java does not report its version: set JAVA_HOME to a $1 17 or later"
  [ "$release" -ge 17 ] || fail "$java is version $release: Synod needs a $1 17 or later; set JAVA_HOME to one"
}

# Replaces the shell with the JVM, so that signals reach the node and its exit code is kept.
# $1 is the file jvm.properties, $2 is the directory of the jars, $3 is one further JVM argument,
# and the other arguments are those of the synod command.
launch() {
  properties=$1 jars=$2 argument=$3
  shift 3
  [ -r "$properties" ] || fail "$properties cannot be read: the installation is incomplete"
  # Disable globbing, because the flags contain wildcards for the JVM.
  set -f
  find_kind "$@"
  if is_service "$@"; then options=${SYNOD_JAVA_OPTS:-}; else options=${SYNOD_TOOL_OPTS:-}; fi
  find_collector
  flags=
  while IFS='=' read -r name value; do
    case $name in
      base | compiler | "$kind" | "$kind.$collector") flags="$flags $value" ;;
      jdk24) [ "$release" -lt 24 ] || flags="$flags $value" ;;
      steps) for step in $value; do flags="$flags -XX:CompileCommand=dontinline,io.synod.$step"; done ;;
      generational) case $collector:$release in ZGC:2[12]) flags="$flags $value" ;; esac ;;
    esac
  done <"$properties"
  # A progress bar on standard error would disturb a pager at the end of a pipe, but not a file.
  if [ -t 1 ] || { [ -t 2 ] && [ -f /dev/stdout ]; }; then
    # stty prints the number of rows and then the number of columns.
    size=$(stty size <&2 2>/dev/null) || size=
    flags="$flags -Dsynod.columns=${size#* }"
    [ ! -t 1 ] || flags="$flags -Dsynod.terminal=true"
  fi
  # Word splitting is intended. The user's options come last, so they override the defaults.
  # shellcheck disable=SC2086
  exec "$java" $flags "$argument" $options \
    -cp "$jars/*${SYNOD_CLASS_PATH:+:$SYNOD_CLASS_PATH}" io.synod.cli.Synod "$@"
}

# Sets $kind to the line of jvm.properties that has the heap flags for a command line:
# light, tool, node or small. The JVM needs these flags before it can read the settings, so the
# setting "profile" is looked up here too. As for every setting, --set overrides the environment,
# which overrides the file.
find_kind() {
  kind=tool in_file='' in_arguments='' previous=''
  [ "${1:-}" != --debug ] || shift
  case ${1:-help} in
    -V | --version | -h | --help | help | flags | new | dev | init | cert | status | members | leader | settings | version)
      kind=light
      ;;
  esac
  [ "${1:-}" = node ] || return 0
  shift
  for word; do
    case $previous:$word in
      --set:profile=* | *:--set=profile=*) in_arguments=${word##*=} ;;
      --class-path:* | -cp:*) ;;
      *) [ ! -f "$word" ] || [ ! -r "$word" ] || read_profile <"$word" ;;
    esac
    previous=$word
  done
  case ${in_arguments:-${SYNOD_PROFILE:-$in_file}} in
    *[Ss][Mm][Aa][Ll][Ll]*) kind=small ;;
    *) kind=node ;;
  esac
}

read_profile() {
  byte_order_mark=$(printf '\357\273\277')
  while IFS='= 	' read -r name value || [ -n "$name" ]; do
    [ "${name#"$byte_order_mark"}" != profile ] || in_file=$value
  done
}

# Sets $collector to the user's garbage collector, because the JVM refuses to start with two, or else
# to the default for $kind. A JVM that cannot run ZGC chooses for itself.
find_collector() {
  for option in $options ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}; do
    collector=${option#-XX:+Use}
    case $collector in SerialGC | ParallelGC | G1GC | ZGC | ShenandoahGC | EpsilonGC) return 0 ;; esac
  done
  case $kind in
    tool) collector=ParallelGC ;;
    light | small) collector=SerialGC ;;
    node) if has_zgc; then collector=ZGC; else collector=; fi ;;
  esac
}

has_zgc() (
  drop_jvm_variables
  "$java" -XX:+UseZGC -Xmx32m -version >/dev/null 2>&1
)
