using Mono.Cecil;

namespace ConsulGen.Tests.Design;

/// <summary>Each layer is a namespace, and uses only the layers before it.</summary>
public sealed class LayerTests
{
    private static readonly string[] CoreLayers =
    [
        "ConsulGen.Core.Text",
        "ConsulGen.Core.Formats",
        "ConsulGen.Core.Consul",
        "ConsulGen.Core.Inventories",
        "ConsulGen.Core.Topologies",
        "ConsulGen.Core.Bundles",
    ];

    private static readonly string[] CliLayers = ["ConsulGen.Cli", "ConsulGen.Cli.Commands"];

    [Fact]
    public void no_layer_of_core_uses_a_later_one() => Assert.Empty(FindViolations(typeof(Topology), CoreLayers));

    [Fact]
    public void nothing_below_the_commands_uses_a_command() =>
        Assert.Empty(FindViolations(typeof(CliContext), CliLayers));

    [Fact]
    public void a_use_inside_of_a_method_is_found() =>
        Assert.Contains(
            $"{nameof(BuildCommand)} uses {nameof(InventoryInput)}",
            FindViolations(typeof(CliContext), [.. Enumerable.Reverse(CliLayers)])
        );

    /// <summary>The compiler copies constants, so only the source shows where they are from.</summary>
    [Fact]
    public void each_file_is_in_the_directory_of_its_layer_and_imports_no_later_one()
    {
        CheckSources("ConsulGen.Core", CoreLayers);
        CheckSources("ConsulGen.Cli", CliLayers);
    }

    private static void CheckSources(string project, string[] layers)
    {
        foreach (var directory in Directory.GetDirectories(Repository.PathOf("src/" + project)))
        {
            var layer = Array.Find(layers, name => name == $"{project}.{Path.GetFileName(directory)}") ?? project;
            var forbidden = layers.Skip(Array.IndexOf(layers, layer) + 1).Select(later => $"using {later};");
            Assert.All(Directory.GetFiles(directory, "*.cs", SearchOption.AllDirectories), file =>
            {
                var lines = File.ReadAllLines(file);
                Assert.Contains($"namespace {layer};", lines);
                Assert.Empty(forbidden.Intersect(lines));
            });
        }
    }

    private static HashSet<string> FindViolations(Type typeOfAssembly, string[] layers)
    {
        using var module = ModuleDefinition.ReadModule(typeOfAssembly.Assembly.Location);
        var violations = new HashSet<string>();
        foreach (var type in module.Types.Where(t => t.Namespace.StartsWith("ConsulGen", StringComparison.Ordinal)))
        {
            Assert.Contains(type.Namespace, layers);
            foreach (var used in ListReferences(type).SelectMany(ListTypes))
                if (Array.IndexOf(layers, used.Namespace) > Array.IndexOf(layers, type.Namespace))
                    violations.Add($"{type.Name} uses {used.Name}");
        }

        return violations;
    }

    /// <summary>All that a type refers to. Lambdas and iterators are compiled into nested types.</summary>
    private static List<MemberReference?> ListReferences(TypeDefinition type)
    {
        var bodies = type.Methods.Where(method => method.HasBody).Select(method => method.Body).ToList();
        return
        [
            type.BaseType,
            .. type.Interfaces.Select(implementation => implementation.InterfaceType),
            .. type.CustomAttributes.Select(attribute => attribute.AttributeType),
            .. type.Fields,
            .. type.Methods,
            .. bodies.SelectMany(body => body.Variables).Select(variable => variable.VariableType),
            .. bodies.SelectMany(body => body.ExceptionHandlers).Select(handler => handler.CatchType),
            .. bodies.SelectMany(body => body.Instructions).Select(step => step.Operand).OfType<MemberReference>(),
            .. type.NestedTypes.SelectMany(ListReferences),
        ];
    }

    /// <summary>The top-level types in a signature, including those in arrays and type arguments.</summary>
    private static IEnumerable<TypeReference> ListTypes(MemberReference? reference)
    {
        if (reference is null or GenericParameter)
            return [];
        if (reference is TypeReference { IsNested: false } topLevel and not TypeSpecification)
            return [topLevel];
        List<TypeReference> parts = [reference.DeclaringType];
        if (reference is IGenericInstance generic)
            parts.AddRange(generic.GenericArguments);
        if (reference is TypeSpecification composed)
            parts.Add(composed.ElementType);
        if (reference is FieldReference field)
            parts.Add(field.FieldType);
        if (reference is MethodReference method)
            parts.AddRange(method.Parameters.Select(parameter => parameter.ParameterType).Append(method.ReturnType));
        return parts.SelectMany(ListTypes);
    }
}
