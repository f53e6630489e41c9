# shellcheck shell=bash
# ProgramCacheTests runs this script.
mkdir -p bin origin/{src,schemas} job
cp -r "$REPOSITORY"/{packaging,global.json,Directory.Build.props} origin
touch origin/schemas/schema origin/src/code
cat >bin/dotnet <<'END'
#!/bin/sh
echo "$*" >>"${0%/*}/builds"
while [ "$1" != -o ]; do shift; done
install -m 755 /bin/true "$2/consulgen"
END
chmod 755 bin/dotnet
git init -qb main origin
git init -q job
