#!/bin/sh
# Prints the chart's Secrets for a directory from synod init. Run it again after every synod cert
# command that changes the files of a node, the operator or the archiver:
#
#   sh secret.sh DIR [NAME] | kubectl apply -f -
set -eu
cd "$1"
certificates=$(synod cert list)
if [ -d archiver ]; then
  kubectl create secret generic "${2:-synod}-archiver" --from-file=archiver --dry-run=client -o yaml
  echo ---
fi
set -- "${2:-synod}" --from-file=operator
# A member's host name begins with the name of its pod.
for each in $(echo "$certificates" | awk '$5 == "member" { sub(/\..*/, "", $6); print $6 "=" $4 }' | sort -u); do
  pod=${each%=*} directory=${each#*=}
  [ ! -d "$directory" ] ||
    set -- "$@" "--from-file=$pod.crt=$directory/tls.crt" "--from-file=$pod.key=$directory/tls.key"
done
exec kubectl create secret generic "$@" --dry-run=client -o yaml
