using System.Reflection;

namespace ConsulGen.Core.Text;

/// <summary>Files that are embedded in an assembly, which is Core unless you name another one.</summary>
public static class Resources
{
    public static Stream Open(string name, Assembly? assembly = null) =>
        (assembly ?? typeof(Resources).Assembly).GetManifestResourceStream(name)
        ?? throw new InvalidOperationException($"the resource {name} is not in the program");

    public static string Text(string name, Assembly? assembly = null)
    {
        using var reader = new StreamReader(Open(name, assembly));
        return reader.ReadToEnd();
    }

    public static byte[] Bytes(string name, Assembly? assembly = null)
    {
        using var stream = Open(name, assembly);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>The names that have the prefix, without it and without their extension, in ordinal order.</summary>
    /// <param name="extension">Of all these names, with its dot.</param>
    public static IEnumerable<string> List(string prefix, string extension = "", Assembly? assembly = null) =>
        (assembly ?? typeof(Resources).Assembly)
            .GetManifestResourceNames()
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .Select(name => name[prefix.Length..^extension.Length])
            .Order(StringComparer.Ordinal);
}
