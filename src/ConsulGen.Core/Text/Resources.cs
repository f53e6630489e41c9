using System.Reflection;

namespace ConsulGen.Core;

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

    public static byte[] Bytes(string name)
    {
        using var stream = Open(name);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    public static IEnumerable<string> Names => typeof(Resources).Assembly.GetManifestResourceNames();
}
