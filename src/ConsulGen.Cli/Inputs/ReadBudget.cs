using System.Collections.Concurrent;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Limits the size of one inventory's files together, so that the refusal comes before the reading.</summary>
internal sealed class ReadBudget
{
    /// <summary>By path, because each new compilation of the inventory reads its files again.</summary>
    private readonly ConcurrentDictionary<string, int> _sizes = [];

    private int _yamlBytes;
    private int _otherBytes;

    /// <param name="name">The path for messages.</param>
    /// <param name="read">Gets a limit, and returns null if the file is larger.</param>
    /// <exception cref="InputException">The file is too large, alone or with the earlier ones.</exception>
    public byte[] Read(string name, InputKind kind, Func<int, byte[]?> read)
    {
        var key = Path.GetFullPath(name);
        var ownLimit = kind == InputKind.Content ? Limits.TemplateBytes : Limits.Bytes;
        var commonLimit = kind == InputKind.Yaml ? Limits.Bytes : Limits.ReferencedBytes;
        ref var used = ref kind == InputKind.Yaml ? ref _yamlBytes : ref _otherBytes;
        var remaining = commonLimit - used + _sizes.GetValueOrDefault(key);
        if (read(Math.Min(ownLimit, remaining)) is not { } bytes)
            throw remaining >= ownLimit
                ? InputFile.TooLarge(name, ownLimit)
                : new InputException(
                    $"With {name}, the inventory's files are larger than their limit: {Limits.Bytes >> 20} MB of YAML, "
                        + $"and {Limits.ReferencedBytes >> 20} MB of other files, up to {ownLimit >> 20} MB each."
                );
        if (_sizes.TryAdd(key, bytes.Length))
            Interlocked.Add(ref used, bytes.Length);
        return bytes;
    }

    /// <inheritdoc cref="Core.Inventories.FileReader" path="/param"/>
    public static InputKind FindKind(string path, string? directory) =>
        (directory, InventoryInput.IsPartOfDirectory(path)) switch
        {
            (not null, _) => InputKind.Content,
            (_, true) => InputKind.Yaml,
            _ => InputKind.HostList,
        };
}

internal enum InputKind
{
    /// <summary>The inventory's own files, and its bases.</summary>
    Yaml,
    HostList,

    /// <summary>A template, a policy, or another file whose text reaches the bundle.</summary>
    Content,
}
