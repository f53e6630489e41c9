using System.Buffers;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The allowed characters of names that become part of a path, a unit or a configuration file.</summary>
public static class NamePatterns
{
    public const string NodeHelp =
        "Use up to 128 letters, digits, `-`, `_` and `.`. Begin and end with a letter or digit.";
    public const string DatacenterHelp =
        "Use up to 63 lower-case letters, digits, `-` and `_`. Begin with a letter or digit.";
    public const string UnitHelp = "Use letters, digits, `-`, `_` and `.`. Begin with a letter or digit.";
    public const string UserHelp = "Use up to 31 lower-case letters, digits, `-` and `_`. Begin with a letter or `_`.";
    public const string AccountHelp =
        "Use the name of an account, with letters, digits and `._-@`. Don't begin with `-` or `.`, and use no ID.";
    public const string PathHelp = "Use a path that begins with `/` and has no `..`. It can contain letters, digits, "
        + "spaces and `/._@+,=:-`.";

    /// <summary>The longest file name on Linux, in bytes.</summary>
    private const int MaxFileNameLength = 255;

    private const string Lower = "abcdefghijklmnopqrstuvwxyz";
    private const string Letters = Lower + "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private const string Digits = "0123456789";

    private static readonly SearchValues<char> OfDatacenter = SearchValues.Create(Lower + Digits + "_-");
    private static readonly SearchValues<char> OfNode = SearchValues.Create(Letters + Digits + "._-");
    private static readonly SearchValues<char> OfAccount = SearchValues.Create(Letters + Digits + "._-@");
    private static readonly SearchValues<char> OfPath = SearchValues.Create(Letters + Digits + "/._@+,=: -");

    /// <summary>
    /// Whether the name is valid for a host. Consul allows nearly any name, but directories, DNS and Ansible don't.
    /// </summary>
    public static bool IsNode(string name) =>
        name.Length is > 0 and <= 128
        && !name.AsSpan().ContainsAnyExcept(OfNode)
        && char.IsAsciiLetterOrDigit(name[0])
        && char.IsAsciiLetterOrDigit(name[^1])
        && !PortablePath.IsWindowsDevice(name);

    /// <summary>
    /// Consul accepts <c>^[a-z0-9_-]+$</c> after converting to lower case (agent/config/builder.go, all versions).
    /// </summary>
    public static bool IsDatacenter(string name) =>
        name.Length is > 0 and <= 63
        && !name.AsSpan().ContainsAnyExcept(OfDatacenter)
        && char.IsAsciiLetterOrDigit(name[0])
        && !PortablePath.IsWindowsDevice(name);

    /// <summary>
    /// Whether the name can be that of an existing user or group, such as <c>Debian-snmp</c>, <c>svc@corp.example</c>
    /// or Samba's <c>host$</c>. It can't be taken for an option or an ID, and has no separator of chown.
    /// </summary>
    public static bool IsAccount(string name) =>
        name is [not ('-' or '.' or '@' or '$'), ..] and { Length: <= 255 }
        && !(name.EndsWith('$') ? name[..^1] : name).AsSpan().ContainsAnyExcept(OfAccount)
        && !name.All(char.IsAsciiDigit);

    /// <summary>Whether <c>useradd</c> creates a user of this name on every system.</summary>
    public static bool IsUser(string name) =>
        name.Length is > 0 and <= 31
        && !name.AsSpan().ContainsAnyExcept(OfDatacenter)
        && (char.IsAsciiLetter(name[0]) || name[0] == '_');

    /// <summary>A name that both systemd and supervisor allow, without its suffix.</summary>
    public static bool IsUnit(string name) =>
        name.Length is > 0 and <= 200 && !name.AsSpan().ContainsAnyExcept(OfNode) && char.IsAsciiLetterOrDigit(name[0]);

    /// <summary>Reports a value that gives the bundle a path which Git can't check out on every system.</summary>
    /// <param name="path">The part of the bundle's path that comes from the value.</param>
    internal static void CheckPortable(string path, SourceSpan span, FindingBag findings)
    {
        if (PortablePath.FindUnportableName(path) is { } name)
            findings.Add(
                "invalid-path",
                span,
                $"The bundle can't contain the name `{name.Truncate()}`, because Git can't check it out on Windows.",
                "Use a name that has no `:`, and doesn't end with `.` or a space. `.git` and the names of devices, "
                    + "such as `aux` and `con`, are reserved."
            );
    }

    public static bool IsAbsolutePath(string path) =>
        path.Length is > 1 and <= 1024
        && path[0] == '/'
        && !path.AsSpan().ContainsAnyExcept(OfPath)
        && !path.Contains("//", StringComparison.Ordinal)
        && path.Split('/').All(part => part is not ("." or "..") && part.Length <= MaxFileNameLength);
}
