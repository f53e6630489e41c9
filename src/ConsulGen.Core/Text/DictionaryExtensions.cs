namespace ConsulGen.Core.Text;

/// <summary>Lets a dictionary serve as a cache.</summary>
public static class DictionaryExtensions
{
    /// <summary>Returns the value of a key. If it is missing, creates and adds it first. Not thread-safe.</summary>
    public static TValue GetOrAdd<TKey, TValue>(
        this Dictionary<TKey, TValue> dictionary,
        TKey key,
        Func<TKey, TValue> create
    )
        where TKey : notnull
    {
        if (!dictionary.TryGetValue(key, out var value))
        {
            value = create(key);
            dictionary[key] = value;
        }

        return value;
    }
}
