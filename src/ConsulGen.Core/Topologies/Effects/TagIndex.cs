namespace ConsulGen.Core.Topologies;

/// <summary>Service instances by tag, so that many selectors needn't each read all of them. Immutable.</summary>
public sealed class TagIndex
{
    private readonly List<ServiceInstance> _instances;
    private readonly ILookup<string, int> _byTag;
    private readonly List<int> _withUnknownTags;

    public TagIndex(IEnumerable<ServiceInstance> instances)
    {
        _instances = [.. instances];
        var positions = Enumerable.Range(0, _instances.Count);
        _byTag = positions.SelectMany(i => _instances[i].Tags, (i, tag) => (i, tag)).ToLookup(t => t.tag, t => t.i);
        _withUnknownTags = [.. positions.Where(i => _instances[i].HasUnknownTags)];
    }

    /// <summary>The instances that have a selector's first tag, or can get it, in their order.</summary>
    public IEnumerable<ServiceInstance> ListCandidates(ServiceSelector selector) =>
        selector.Tags.Items is [var tag, ..]
            ? _byTag[tag].Union(_withUnknownTags).Order().Select(i => _instances[i])
            : _instances;
}
