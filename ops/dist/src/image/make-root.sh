#!/bin/sh
# Assembles the root file system of the container image: the release archive, a Java runtime, and
# this host's /bin/sh, C library and OpenSSL. The Maven profile "image" runs this script and then Jib.
#
#   sh make-root.sh JDK UNPACKED_ARCHIVE OUTPUT
set -eu
[ $# -eq 3 ] || { echo "usage: sh make-root.sh JDK UNPACKED_ARCHIVE OUTPUT" >&2; exit 2; }
jdk=$1 archive=$2 output=$3
[ "$(uname -s)" = Linux ] || { echo "the image can be built only on Linux" >&2; exit 1; }

# Each directory becomes a layer, so a new version of Synod does not change the runtime's layer.
rm -rf "$output/runtime" "$output/synod"
root=$output/runtime
mkdir -p "$root/bin" "$root/etc" "$root/opt/app" "$root/tmp" "$root/var/lib/synod" \
  "$output/synod/opt/synod"

# A state machine may use any standard API, so all of Java SE is included.
"$jdk/bin/jlink" --output "$root/opt/java" --no-header-files --no-man-pages --add-modules \
  java.se,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs
# The class data archive shortens every start.
"$root/opt/java/bin/java" -Xshare:dump >/dev/null
cp -L /bin/sh "$root/bin/sh"

# The desktop libraries would need X11 and fonts, which a node never loads.
libraries=$(find "$root/opt/java" -name '*.so' ! -name '*awt*' ! -name '*font*' ! -name '*jsound*' \
  ! -name '*splash*' ! -name '*lcms*' ! -name '*jpeg*' -exec ldd /bin/sh {} + |
  grep -o '[[:space:]]/[^ ]*' | grep -vF "$root" | sort -u)
# The native parts of JNR and JNA need these, and so does name resolution before glibc 2.34.
libc=$(printf '%s\n' "$libraries" | grep '/libc\.so' | tr -d '[:space:]') || :
[ -n "$libc" ] || { echo "the image can be built only on a host with glibc" >&2; exit 1; }
for name in dl.so.2 pthread.so.0 rt.so.1 resolv.so.2 nss_dns.so.2 nss_files.so.2; do
  [ ! -e "${libc%/*}/lib$name" ] || libraries="$libraries ${libc%/*}/lib$name"
done
# A node encrypts with OpenSSL.
openssl=${libc%/*}/libssl.so.3
[ -e "$openssl" ] || { echo "the image needs $openssl: install OpenSSL 3" >&2; exit 1; }
libraries="$libraries $openssl $(ldd "$openssl" | grep -o '[[:space:]]/[^ ]*')"
for library in $libraries; do
  mkdir -p "$root${library%/*}"
  cp -L "$library" "$root$library"
done

printf 'root:x:0:0::/:/bin/sh\nsynod:x:10001:10001::/var/lib/synod:/bin/sh\n' >"$root/etc/passwd"
printf 'root:x:0:\nsynod:x:10001:\n' >"$root/etc/group"
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
for entry in LICENSE bin examples lib licenses; do
  [ ! -e "$archive/$entry" ] || cp -R "$archive/$entry" "$output/synod/opt/synod"
done
