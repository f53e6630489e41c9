using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The kinds of <see cref="ConsulUser"/>. The JSON of a plan has these names in kebab-case.</summary>
public enum UserKind
{
    App,

    /// <summary>Those who log in with an auth method.</summary>
    AuthMethod,

    /// <summary>A router, splitter or resolver, which stands for all callers of its service.</summary>
    Entry,
    Hosts,

    /// <summary>A key whose value has a DNS name of Consul. It stands for those who read the key.</summary>
    Key,

    /// <summary>Callers of which only the addresses are known.</summary>
    Network,
    Query,

    /// <summary>A role that no token of the inventory has.</summary>
    Role,
    ScrapeJob,
    Service,
    Token,

    /// <summary>A watch, which is named after its hosts.</summary>
    Watch,
}

/// <summary>Someone or something that depends on Consul, and that a change can affect.</summary>
public sealed record ConsulUser(UserKind Kind, string Name)
{
    /// <summary>The token of all requests that have none.</summary>
    public static ConsulUser Anonymous { get; } = new(UserKind.Token, "anonymous");

    /// <summary>Whether it has no name of its own.</summary>
    public bool IsNamedAfterHosts => Kind is UserKind.Hosts or UserKind.Watch;

    /// <summary>Names a program or a watch after a few of its hosts.</summary>
    public static ConsulUser FromHosts(UserKind kind, IEnumerable<Host> hosts) =>
        new(kind, HostNames.Short(hosts.Select(host => host.Name), maxNames: 3));

    /// <summary>Names the user in the middle of a sentence, such as "the app `shop`".</summary>
    public override string ToString()
    {
        var name = Name.Truncate();
        return Kind switch
        {
            UserKind.AuthMethod => $"a login with `{name}`",
            UserKind.Entry => $"the mesh route to `{name}`",
            UserKind.Hosts => $"a program on {name}",
            UserKind.Network => $"a caller from `{name}`",
            UserKind.Query => $"the prepared query `{name}`",
            UserKind.ScrapeJob => $"the scrape job `{name}`",
            UserKind.Watch => $"a watch on {name}",
            _ => $"the {Kind.ToString().ToLowerInvariant()} `{name}`",
        };
    }
}
