using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The mode and owner that a path must get after a copy of <c>rootfs</c>.</summary>
/// <param name="Owner">Null if it stays.</param>
internal sealed record PathAccess(string Path, string Mode, string? Owner, string Group)
{
    /// <summary>Whether the file's name has a <c>*</c>, which matches any text.</summary>
    public bool IsPattern { get; init; }

    /// <summary>Whether only some exports have the file.</summary>
    public bool IsOptional { get; init; }
}

/// <summary>
/// Declares what Git and a copy don't keep: the agent's user in <c>sysusers.d</c>, and owners and modes in
/// <c>tmpfiles.d</c>. Both files use only what systemd 239 of RHEL 8 knows. They name no host and no service, so that
/// Git stores them once for many hosts.
/// </summary>
internal static partial class HostPermissions
{
    private static readonly string[] StandardParents = ["/opt", "/var/lib", "/var/log"];

    public static string GetUsersPath(Host host) => $"/etc/sysusers.d/consulgen-{host.Unit}.conf";

    public static string GetModesPath(Host host) => $"/etc/tmpfiles.d/consulgen-{host.Unit}.conf";

    /// <summary>The files that the host needs beside these. A host whose files all belong to root needs none.</summary>
    public static IEnumerable<HostFile> Emit(Host host, Topology topology, List<HostFile> files)
    {
        var agent = host as Agent;
        if (agent is not null && ListAccounts(agent.Install).ToList() is [_, ..] accounts)
            yield return Create(GetUsersPath(host), accounts);

        // Without a mode and an owner, `d` changes no directory that exists. `z` creates nothing.
        List<string> lines = [.. ListCreatedAtBoot(agent).Select(path => $"d {Systemd.PathWord(path)} - - -")];
        foreach (var access in List(host, topology, files))
        {
            var path = access.IsPattern ? access.Path : PatternCharacter().Replace(access.Path, "[$0]");
            var isBare = PlainWord.IsBare(path.Replace('*', '_'));
            var word = isBare ? path : Systemd.PathWord(path);
            lines.Add($"z {word} {access.Mode} {access.Owner ?? "-"} {access.Group}");
        }

        if (lines.Count > 0)
            yield return Create(GetModesPath(host), lines);

        static HostFile Create(string path, List<string> lines) =>
            new(path, $"# {GeneratedComment.Text}\n{string.Join('\n', lines)}\n");
    }

    /// <summary>The paths that are certainly ours, and that need more than the mode 0644 and the owner root.</summary>
    public static List<PathAccess> List(Host host, Topology topology, List<HostFile> files)
    {
        var paths = new List<PathAccess>();
        var agent = host as Agent;
        if (agent is not null && FindOwnConfigDirectory(agent) is var (directory, mode, owner, group))
            paths.Add(new(host.ResolveLinks(directory), mode, owner, group));
        var ownsAllServices = agent?.Services.All(service => service.IsManaged) is true;
        foreach (var file in files.Where(file => file is not { Mode: "0644", Owner: "root", Group: "root" }))
        {
            var pattern = ownsAllServices ? FindServicePattern(file) : null;
            paths.Add(pattern ?? new(file.Path, file.Mode, file.Owner, file.Group));
        }

        paths.AddRange(ListSecretFiles(host, topology).Where(file => !file.Path.Any(char.IsControl)));
        return [.. paths.Distinct()];
    }

    private static IEnumerable<string> ListAccounts(ConsulInstall install)
    {
        var hasOwnGroup = install.Group != install.User && install.Group != "root";
        if (hasOwnGroup)
            yield return $"g {install.Group} -";
        if (install.User == "root")
            yield break;
        yield return $"""u {install.User} - "Consul agent" /nonexistent""";
        // A systemd unit names its group itself.
        if (hasOwnGroup && !install.Systemd)
            yield return $"m {install.User} {install.Group}";
    }

    /// <summary>
    /// tmpfiles runs before a late disk is mounted, so it creates only Consul's usual directories. They belong to root,
    /// so that no agent starts empty on a missing disk, unless it runs as root.
    /// </summary>
    private static IEnumerable<string> ListCreatedAtBoot(Agent? agent) =>
        agent is null or { Install.User: "root" }
            ? []
            : AgentPaths
                .ListCreatedAtStart(agent)
                .Select(directory => directory.Path)
                .Where(path => StandardParents.Contains(RequiredMounts.ParentOf(path)) && IsNamedAfterConsul(path));

    /// <summary>Null if other programs may need the directory, as they do if it has Consul's binary.</summary>
    private static HostDirectory? FindOwnConfigDirectory(Agent agent)
    {
        var path = agent.Install.ConfigDir;
        return IsNamedAfterConsul(path) && !StandardDirectories.IsBelow(agent.Install.Binary, path)
            ? AgentPaths.Directories(agent).FirstOrDefault(one => one.Path == path && one.Mode.Length > 0)
            : null;
    }

    private static bool IsNamedAfterConsul(string path) => ConsulName().IsMatch(path);

    /// <summary>One line covers all services. It keeps the owner, in case a team's own file matches too.</summary>
    private static PathAccess? FindServicePattern(HostFile file)
    {
        var name = file.Path.LastIndexOf('/') + 1;
        if (file.Kind != FileKind.Agent || !file.Path.AsSpan(name).StartsWith(ServiceEmitter.Prefix))
            return null;
        var pattern = $"{file.Path[..name]}{ServiceEmitter.Prefix}*{Path.GetExtension(file.Path)}";
        return new(pattern, file.Mode, Owner: null, file.Group) { IsPattern = true };
    }

    /// <summary>The files that <c>export</c> adds. Those that a team provides keep their owners.</summary>
    private static IEnumerable<PathAccess> ListSecretFiles(Host host, Topology topology)
    {
        var agent = host as Agent;
        IEnumerable<Host> hosts = agent is null ? topology.Managed.MachineOf(host).LoadBalancers : [host];
        foreach (var copy in hosts.SelectMany(topology.RequiredSecrets.For).Where(copy => copy.Path is not null))
        {
            var (mode, group) = ("0600", "root");
            if (copy.Reference == SecretReference.Ca && (agent is null || copy.Path == SiteUpstream.GetCaPath(host)))
                mode = "0644";
            else if (agent is not null)
                (mode, group, _) = AgentPaths.AccessOfSecret(agent, copy.Path!, isInConfig: copy.Name is not null);
            yield return new(host.ResolveLinks(copy.Path!), mode, "root", group);
        }

        if (agent is null)
            yield break;
        if (SecretSplit.HasSecretsFile(agent))
            yield return DescribeConfig(AgentPaths.SecretsFile(agent));
        if (topology.RequiredSecrets.TakesManagementToken(agent))
            yield return DescribeConfig(AgentPaths.ManagementTokenFile(agent)) with { IsOptional = true };

        PathAccess DescribeConfig(string path) => new(host.ResolveLinks(path), "0640", "root", agent.Install.Group);
    }

    [GeneratedRegex(@"[*?\[{]")]
    private static partial Regex PatternCharacter();

    /// <summary>A directory such as <c>consul</c>, <c>consul.d</c> or <c>consul-server1</c>, or one below it.</summary>
    [GeneratedRegex(@"/consul(?!-template)(?:[-_./0-9]|\z)")]
    private static partial Regex ConsulName();
}
