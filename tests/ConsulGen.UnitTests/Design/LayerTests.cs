using System.Xml.Linq;
using Mono.Cecil;

namespace ConsulGen.Tests.Design;

/// <summary>
/// The generator doesn't use the half that runs a cluster. Each layer is a directory, and uses only those before it.
/// </summary>
public sealed partial class LayerTests
{
    private static readonly string[] GeneratorProjects = ["Core", "Lint", "Compiler", "Secrets", "Plan"];

    private static readonly string[] ClusterProjects = ["Deploy", "Client", "Import", "Audit"];

    private static readonly string[] CoreLayers = ["Text", "Formats", "Consul", "Inventories", "Topologies", "Bundles"];

    private static readonly string[] CliLayers =
    [
        "Platform",
        "Terminal",
        "Files",
        "Inputs",
        "Usage",
        "Rules",
        "Rendering",
        "Baselines",
        "Secrets",
        "Deploying",
        "Gates",
        "Commands",
    ];

    [Fact]
    public void each_project_but_the_command_line_is_in_one_half()
    {
        var projects = Directory.GetFiles(Repository.PathOf("src"), "*.csproj", SearchOption.AllDirectories);
        var listed = GeneratorProjects.Concat(ClusterProjects).Append("Cli").Select(name => "ConsulGen." + name);

        Assert.Equal(listed.Order(), projects.Select(Path.GetFileNameWithoutExtension).Order());
    }

    [Fact]
    public void the_projects_of_the_generator_refer_only_to_each_other()
    {
        var allowed = GeneratorProjects.Select(name => $"../ConsulGen.{name}/ConsulGen.{name}.csproj");
        var references = GeneratorProjects.SelectMany(project => ListItems(project, "ProjectReference")).ToList();

        Assert.NotEmpty(references);
        Assert.Empty(references.Except(allowed));
    }

    [Fact]
    public void the_generator_takes_only_the_schema_and_the_script_of_pools_from_other_directories()
    {
        var files = GeneratorProjects.SelectMany(project => ListItems(project, "EmbeddedResource", "Compile"));

        Assert.Equal(
            ["../../schemas/inventory.schema.json", "../engine/pool/consul_pool.py"],
            files.Where(file => file.Contains("..", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void no_layer_of_core_uses_a_later_one() =>
        Assert.Empty(FindViolations(typeof(Topology), ReadSources("ConsulGen.Core", CoreLayers)));

    [Fact]
    public void no_layer_of_the_command_line_uses_a_later_one()
    {
        var sources = ReadSources("ConsulGen.Cli", CliLayers);
        Assert.Empty(FindViolations(typeof(CliContext), sources));
        Assert.Empty(FindUsesOfConstants(sources));
    }

    [Fact]
    public void uses_inside_of_a_method_and_uses_of_constants_are_found()
    {
        var reversed = ReadSources("ConsulGen.Cli", [.. Enumerable.Reverse(CliLayers)]);
        Assert.Contains("BuildCommand uses InventoryLoader", FindViolations(typeof(CliContext), reversed));
        Assert.Contains("BuildCommand.cs uses ExitCode", FindUsesOfConstants(reversed));
    }

    /// <summary>The compiler copies constants, so only the source shows where they are from.</summary>
    [Fact]
    public void each_file_of_core_has_the_namespace_of_its_layer_and_imports_no_later_one() =>
        Assert.All(ReadSources("ConsulGen.Core", CoreLayers), source =>
        {
            var lines = source.Text.Split('\n');
            Assert.Contains($"namespace ConsulGen.Core.{CoreLayers[source.Layer]};", lines);
            var forbidden = CoreLayers.Skip(source.Layer + 1).Select(later => $"using ConsulGen.Core.{later};");
            Assert.Empty(forbidden.Intersect(lines));
        });

    /// <summary>The paths and patterns that a project file includes as items of these types.</summary>
    private static IEnumerable<string> ListItems(string project, params string[] types) =>
        XDocument
            .Load(Repository.PathOf($"src/ConsulGen.{project}/ConsulGen.{project}.csproj"))
            .Descendants()
            .Where(item => types.Contains(item.Name.LocalName))
            .SelectMany(item => item.Attributes("Include"))
            .SelectMany(include => include.Value.Split(';'));

    private static List<Source> ReadSources(string project, string[] layers)
    {
        var sources = new List<Source>();
        foreach (var directory in new DirectoryInfo(Repository.PathOf("src/" + project)).GetDirectories())
            foreach (var file in directory.GetFiles("*.cs", SearchOption.AllDirectories))
            {
                Assert.Contains(directory.Name, layers);
                sources.Add(new(file.Name, Array.IndexOf(layers, directory.Name), File.ReadAllText(file.FullName)));
            }

        return sources;
    }

    /// <summary>The layer of each top-level type, by its name.</summary>
    private static Dictionary<string, int> ListDeclaredTypes(List<Source> sources) =>
        sources
            .SelectMany(source => Declaration().Matches(source.Text).Select(m => (m.Groups[1].Value, source.Layer)))
            .Distinct()
            .ToDictionary();

    private static HashSet<string> FindViolations(Type typeOfAssembly, List<Source> sources)
    {
        using var module = ModuleDefinition.ReadModule(typeOfAssembly.Assembly.Location);
        var layers = ListDeclaredTypes(sources);
        var violations = new HashSet<string>();
        foreach (var type in module.Types.Where(IsOurs))
            foreach (var used in ListReferences(type).SelectMany(ListTypes).Where(IsOurs))
                if (GetLayer(used) > GetLayer(type))
                    violations.Add($"{type.Name} uses {used.Name}");
        return violations;

        bool IsOurs(TypeReference type) =>
            type.Scope == module && type.Namespace.StartsWith("ConsulGen", StringComparison.Ordinal);

        int GetLayer(TypeReference type) => layers[type.Name.Split('`')[0]];
    }

    /// <summary>Finds <c>Type.Member</c> in the source, because the compiler copies constants.</summary>
    private static IEnumerable<string> FindUsesOfConstants(List<Source> sources)
    {
        var layers = ListDeclaredTypes(sources);
        return
            from source in sources
            from type in TypeBeforeMember().Matches(source.Text)
            where layers.GetValueOrDefault(type.Value) > source.Layer
            select $"{source.Name} uses {type.Value}";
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

    [GeneratedRegex(@"(?m)^(?:public|internal) [a-z ]*(?:class|record|struct|enum|interface|delegate \S+) ([A-Z]\w*)")]
    private static partial Regex Declaration();

    [GeneratedRegex(@"(?<![\w.""])[A-Z]\w+(?=\.[A-Z])")]
    private static partial Regex TypeBeforeMember();

    /// <param name="Layer">The index of the file's directory among the layers.</param>
    private sealed record Source(string Name, int Layer, string Text);
}
