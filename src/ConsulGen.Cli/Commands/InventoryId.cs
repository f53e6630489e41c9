using System.Security.Cryptography;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

/// <summary>The <c>id</c> that <c>init</c> and <c>import</c> write.</summary>
internal static class InventoryId
{
    /// <summary>Creates eight random hex digits. The first is a letter, so that YAML never reads a number.</summary>
    public static string Create() =>
        RandomNumberGenerator.GetString("abcdef", 1) + RandomNumberGenerator.GetHexString(7, lowercase: true);

    /// <summary>Adds the ID to the text of an inventory, after the line with its key <c>consulgen</c>.</summary>
    public static string AddTo(string inventory, string id) =>
        Regex.Replace(inventory, "(?m)^consulgen:.*\n", line => $"{line}id: {YamlWriter.Word(id)}\n");

    /// <summary>Returns the ID of the inventory that an import replaces, or else a new one.</summary>
    public static string Choose(string? path)
    {
        var old = File.Exists(path) ? YamlReader.Read(new(path, TextFile.Read(path)), new FindingBag()) : null;
        return old is YamlMapping root && InventoryIdentity.Read(root).Id is [_, ..] id ? id : Create();
    }
}
