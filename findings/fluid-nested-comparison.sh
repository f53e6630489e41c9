#!/bin/sh
# In Fluid.Core 3.0.0, a comparison in parentheses is neither true nor false when it is compared again.
#
# With AllowParentheses, `(5 > 3)` works as a condition. But as the left side of `==`, it has the value of its own left
# operand: `(5 > 3) == true` is false, and `(5 > 3) == 5` is true. There is no error.
#
# This affects you if you negate a condition with `(...) == false`, because Liquid has no `not`.
#
# Use `unless`, or evaluate the inner expression to a boolean yourself.
#
# Needs the .NET 10 SDK.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > app.csproj <<'EOF'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Fluid.Core" Version="3.0.0" />
  </ItemGroup>
</Project>
EOF
cat > app.cs <<'EOF'
using Fluid;

var parser = new FluidParser(new FluidParserOptions { AllowParentheses = true });
foreach (var condition in args)
    System.Console.WriteLine(parser.Parse("{% if " + condition + " %}yes{% else %}no{% endif %}").Render());
EOF
dotnet build -o out > build.log 2>&1 || { cat build.log; exit 1; }

actual=$(dotnet out/app.dll '(5 > 3)' '(5 > 3) == true' '(5 < 3) == false' '(5 > 3) == 5' | xargs)
echo "Expected: yes yes yes no"
echo "Actual:   $actual"

[ "$actual" = 'yes no no yes' ]
