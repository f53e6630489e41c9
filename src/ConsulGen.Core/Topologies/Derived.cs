namespace ConsulGen.Core.Topologies;

/// <summary>
/// Something that follows from a topology, and that each topology computes at most once. Keep it in a static field,
/// because the object is the key of the result. Thread-safe.
/// </summary>
public sealed class Derived<T>(Func<Topology, T> create)
    where T : class
{
    public T For(Topology topology) =>
        (T)topology.DerivedValues.GetOrAdd(this, (_, t) => new Lazy<object>(() => create(t)), topology).Value;
}
