#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image. It expects Ubuntu 22.04 or 24.04.
set -euo pipefail
source "${LOCKSTEP_ROOT:-/autograder}/source/settings.sh"
node_version=v26.15.1
go_version=go1.27.5
mkdir -p "$tools"

install_packages() {
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$@"
}

if ! node "$lockstep" --version || ! npm --version; then
  # Node needs libatomic, which a plain image of Ubuntu lacks.
  install_packages curl ca-certificates libatomic1
  archive="node-$node_version-linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/').tar.gz"
  mkdir -p "$tools/node"
  cd "$tools"
  curl -fsSLO "https://nodejs.org/dist/$node_version/$archive"
  curl -fsSL "https://nodejs.org/dist/$node_version/SHASUMS256.txt" | grep " $archive\$" | sha256sum -c -
  tar -xzf "$archive" -C node --strip-components=1 --no-same-owner
  rm "$archive"
  hash -r
fi

# Ubuntu's own Python and Go are older than those of the students.
if ! python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))'; then
  install_packages software-properties-common gpg-agent
  add-apt-repository -y ppa:deadsnakes/ppa
  install_packages python3.15
  mkdir -p "$tools/bin"
  ln -sf /usr/bin/python3.15 "$tools/bin/python3"
fi
if ! go list -f '{{context.ReleaseTags}}' runtime | grep -qwF "${go_version%.*}"; then
  command -v curl || install_packages curl ca-certificates
  archive="$go_version.linux-$(dpkg --print-architecture).tar.gz"
  cd "$tools"
  curl -fsSLO "https://dl.google.com/go/$archive"
  echo "$(curl -fsSL "https://dl.google.com/go/$archive.sha256")  $archive" | sha256sum -c -
  tar -xzf "$archive" --no-same-owner
  rm "$archive"
fi
hash -r

id "$user" || useradd --create-home --shell /usr/sbin/nologin "$user"

rm -rf "$tools/skeletons"
for language in typescript python go; do
  node "$lockstep" lab new "$language" "$tools/skeletons/$language"
done
npm install --include=dev --prefix "$tools/skeletons/typescript"

# A missing tool fails here, and not for a student. This also fills Go's cache, which saves each
# student a minute. The empty skeletons get no points.
echo '{"stages":["elections"]}' >"$tools/trial.json"
node "$lockstep" lab grade "$tools/skeletons" --out "$tools/trial" --settings "$tools/trial.json" \
  --runs 1 --timeout 15 --user "$user" --packages "$tools/skeletons/typescript"
