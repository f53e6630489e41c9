using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>What decides about the calls from one service to another.</summary>
/// <param name="Allows">Null if it depends on the request, or on something that isn't in the inventory.</param>
/// <param name="Source">The item of <c>sources</c> in the inventory. Null for the default.</param>
/// <remarks>Consul's documentation "Service intentions configuration entry".</remarks>
public sealed record Intention(bool? Allows, MapValue? Source)
{
    /// <summary>Its HTTP permissions, of which the first that matches decides.</summary>
    public ImmutableArray<EntryFields> Permissions { get; init; } = [];

    /// <summary>Whether a request is allowed if no permission matches. Null if that is unknown.</summary>
    public bool? AllowsUnmatched { get; init; }

    /// <summary>Whether it allows a request. Null if that is unknown.</summary>
    public bool? Decide(SampleRequest request)
    {
        if (Permissions.IsEmpty)
            return Allows;
        if (FindPermission(request) is not { } permission)
            return AllowsUnmatched;
        return request.Matches(permission) is null ? null : permission.Text("action") == "allow";
    }

    /// <summary>The first permission that can match a request. Null if none can.</summary>
    public EntryFields? FindPermission(SampleRequest request)
    {
        foreach (var permission in Permissions)
            if (request.Matches(permission) is not false)
                return permission;
        return null;
    }
}

/// <summary>An HTTP request that stands for all requests that some permissions can't tell apart.</summary>
/// <param name="Method">Null for the methods that no permission names.</param>
/// <param name="IsPrefix">Whether it stands for the paths below its path that no permission names.</param>
public sealed record SampleRequest(string? Method, string Path, bool IsPrefix)
{
    /// <summary>Stands for the requests whose path and method no permission names.</summary>
    public static SampleRequest Other { get; } = new(null, "/", IsPrefix: true);

    /// <summary>Lists requests, so that two intentions differ only if they decide one of them differently.</summary>
    public static List<SampleRequest> ListFor(Intention first, Intention second)
    {
        var matches = first.Permissions.Concat(second.Permissions).Select(permission => permission.In("http")).ToList();
        var methods = matches.SelectMany(http => http.Scalars("methods"), (_, method) => (string?)method.Text);
        List<string?> allMethods = [null, .. methods.Distinct()];
        var prefixes = matches.Select(http => new SampleRequest(null, http.Text("path_prefix"), IsPrefix: true));
        var exact = matches.Select(http => new SampleRequest(null, http.Text("path_exact"), IsPrefix: false));
        var paths = prefixes.Concat(exact).Where(request => request.Path != "").Prepend(Other).Distinct();
        return [.. paths.SelectMany(_ => allMethods, (request, method) => request with { Method = method })];
    }

    /// <summary>Whether a permission applies. Null if that depends on a header, a pattern or a JWT.</summary>
    public bool? Matches(EntryFields permission)
    {
        var http = permission.In("http");
        if (http.Has("methods") && http.Scalars("methods").All(method => method.Text != Method))
            return false;
        if (http.Has("path_exact") && (IsPrefix || Path != http.Text("path_exact")))
            return false;
        if (!Path.StartsWith(http.Text("path_prefix"), StringComparison.Ordinal))
            return false;
        return http.Count("path_regex", "header") > 0 || permission.Has("jwt") ? null : true;
    }

    /// <summary>Names requests in a message, such as <c>`POST /v1/*`, `/health`</c>.</summary>
    public static string Describe(IReadOnlyCollection<SampleRequest> requests)
    {
        var shown = requests.Where(r => r.Method is null || !requests.Contains(r with { Method = null }));
        var texts = shown.Select(r => $"{r.Method} {r.Path.Truncate()}{(r.IsPrefix ? "*" : "")}");
        return HostNames.Short(texts.Select(text => $"`{text.TrimStart()}`"), maxNames: 4);
    }
}
