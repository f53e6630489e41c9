#!/bin/sh
# Fluid.Core 3.0.0 throws a NullReferenceException when it parses a template in a native AOT program.
#
# Its parser library, Parlot 2.3.1, reads the property SkipWhiteSpace<T>.Parser by reflection, and the compiler doesn't
# keep it. The same program works with the JIT, so tests don't notice. The only hint is a general trim warning (IL2104).
#
# This affects you if you publish a program that uses Fluid with PublishAot.
#
# Keep the property: add [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties,
# typeof(Parlot.Fluent.SkipWhiteSpace<>))] to a method that your program calls.
#
# Needs the .NET 10 SDK and clang, on Linux.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > app.csproj <<'EOF'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <PublishAot>true</PublishAot>
    <InvariantGlobalization>true</InvariantGlobalization>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Fluid.Core" Version="3.0.0" />
  </ItemGroup>
</Project>
EOF
cat > app.cs <<'EOF'
using Fluid;

System.Console.WriteLine(new FluidParser().Parse("{% for i in (1..3) %}{{ i | plus: 1 }}{% endfor %}").Render());
EOF
dotnet publish -o out > build.log 2>&1 || { cat build.log; exit 1; }

echo "Expected: 234"
echo "Actual:"
out/app > result.txt 2>&1 || true
head -n 2 result.txt

grep -q NullReferenceException result.txt && grep -q SeekGuard result.txt
