using ConsulGen.Core.Consul;

namespace ConsulGen.Cli;

/// <summary>The page that <c>explain</c> prints for a key of the agent's configuration.</summary>
internal static class KeyPage
{
    /// <param name="heading">Replaces the key's path.</param>
    public static void Write(AgentKey key, TextWriter output, string? heading = null)
    {
        output.WriteLine($"# {heading ?? key.Path}");
        output.WriteLine();
        output.WriteLine($"{key.Type}, {Since(key)}. {key.Description}");
        output.WriteLine();
        foreach (var (name, text) in Facts(key))
            output.WriteLine($"- {name}: {text}");
    }

    /// <summary>
    /// Says which versions have the key. The table of keys doesn't know versions before <see
    /// cref="ConsulVersion.Oldest"/>.
    /// </summary>
    private static string Since(AgentKey key) =>
        key.Since.Earliest <= ConsulVersion.Oldest ? $"in {ConsulVersion.Oldest} and later" : $"since {key.Since}";

    private static IEnumerable<(string Name, string Text)> Facts(AgentKey key)
    {
        if (key.IsForServers || key.IsForClients)
        {
            var (user, other) = key.IsForServers ? ("servers", "client") : ("clients", "server");
            yield return ("for", $"{user} only{(key.IsRefusedElsewhere ? $". A {other} doesn't start with it." : "")}");
        }

        if (key.IsEnterprise && key.IsRefusedByCommunity)
            yield return ("edition", "Enterprise. The community edition doesn't start with it.");
        else if (key.IsEnterprise)
            yield return ("edition", "Enterprise. It has no effect in the community edition.");
        if (!key.Values.IsEmpty)
            yield return ("values", string.Join(", ", key.Values));
        if (DefaultChanges.All.FirstOrDefault(c => c.Key == key.Path) is { } changed)
            yield return (
                "default",
                changed.First + string.Concat(changed.Later.Select(l => $", {l.Value} since {l.Since}"))
            );
        else if (key.Default is { } standard)
            yield return ("default", standard.Length > 0 ? standard : "empty");
        if (key.Example is { } example)
            yield return ("example", $"{key.Name}: {example}");
        if (key.IsSecret)
            yield return (
                "secret",
                "write `{ secret: NAME }`, and add `NAME: { env: VARIABLE }` to `secrets`. The bundle never contains "
                    + "the value."
            );
        yield return ("a change", Change(key));
        if (key.Review is { } review)
            yield return ("before a change", review);
        if (key.WithoutEffectSince is { } idle)
            yield return ("no effect since", $"{idle}");
        if (key.Deprecated is { } deprecated)
            yield return (
                "deprecated",
                "since " + $"{deprecated}{(key.WarnsSince is { } warns ? $". The agent warns since {warns}." : "")}"
            );
        if (key.Removed is { } removed)
            yield return (
                "removed",
                $"in {removed}. The agent doesn't start with it"
                    + (key.ToleratedFrom is { } tolerated ? $", but only warns since {tolerated}." : ".")
            );
        foreach (var replacement in key.Replacements)
            yield return (
                "replaced by",
                replacement.Words + (replacement.Since > key.Since.Earliest ? $" (since {replacement.Since})" : "")
            );
        if (key.Children is { IsEmpty: false } below)
            yield return ("keys", string.Join(", ", below.Select(k => k.Name)));
    }

    private static string Change(AgentKey key)
    {
        if (KeyEffects.Known(key.Path) is var (server, client, note))
        {
            var isSameForAllRoles = server == client || key.IsForServers;
            return KeyEffects.Describe(server)
                + (isSameForAllRoles ? ": " : $" on servers, {KeyEffects.Describe(client)} on clients: ")
                + note;
        }

        var action = "restart";
        if (key.ReloadableSince is { } since && !key.IsPartlyReloadable)
            action = since <= key.Since.Earliest ? "reload" : $"reload since {since}, restart before";
        return KeyEffects.IsTls(key.Path) ? $"{action}; a reload changes TLS only for new connections" : action;
    }
}
