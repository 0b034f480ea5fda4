#!/bin/sh
# Assembles the root file system of the container image: the release archive, a Java runtime, and
# this host's /bin/sh, C library and OpenSSL, with their licences. The Maven profile "image" runs this
# script and then Jib.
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

# Prints the Debian package that owns a file. dpkg may know the file by its path without /usr.
debian_package() {
  dpkg-query -S "$1" "${1#/usr}" 2>/dev/null | sed -n '/^diversion /d; s/[:,].*//p' | head -n 1
}

# The files that come from this host need its licence texts, which keep their paths. The list of
# packages tells a reader where to find the sources.
mkdir -p "$root/usr/share/doc"
packages=$root/usr/share/doc/packages.txt
for file in "$jdk/lib/modules" /bin/sh $libraries; do
  file=$(readlink -f "$file")
  package=$(debian_package "$file")
  texts=
  if [ -n "$package" ]; then
    dpkg-query -W -f '${Package} ${Version}\n' "$package" >>"$packages"
    # A copyright file refers to the common licences instead of quoting them.
    [ ! -f "/usr/share/doc/$package/copyright" ] ||
      texts="/usr/share/doc/$package/copyright $(find /usr/share/common-licenses ! -type d)"
  elif package=$(rpm -qf "$file" 2>/dev/null); then
    echo "$package" >>"$packages"
    texts=$(rpm -qf --licensefiles "$file" | grep '^/') || :
  fi
  for text in $texts; do
    [ ! -f "$text" ] || cp -L --parents "$text" "$root"
  done
  # Unless a distribution has removed it, jlink copies the licence of the JDK.
  case $file in */lib/modules) [ ! -f "$root/opt/java/legal/java.base/LICENSE" ] || continue ;; esac
  [ -n "$texts" ] || echo "warning: add the licence of $file before you publish the image" >&2
done
[ ! -f "$packages" ] || LC_ALL=C sort -u -o "$packages" "$packages"

printf 'root:x:0:0::/:/bin/sh\nsynod:x:10001:10001::/var/lib/synod:/bin/sh\n' >"$root/etc/passwd"
printf 'root:x:0:\nsynod:x:10001:\n' >"$root/etc/group"
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
for entry in LICENSE bin examples lib licenses; do
  [ ! -e "$archive/$entry" ] || cp -R "$archive/$entry" "$output/synod/opt/synod"
done
