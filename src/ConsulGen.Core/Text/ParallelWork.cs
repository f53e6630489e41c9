using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace ConsulGen.Core.Text;

/// <summary>
/// Runs many independent actions on a few threads. Neighbors stay on one thread, because their files are mostly in the
/// same directory.
/// </summary>
public static class ParallelWork
{
    /// <summary>The number of small actions for which a thread is worthwhile.</summary>
    private const int Portion = 64;

    // More threads would only wait for the file system or memory.
    private static readonly ParallelOptions Threads = new()
    {
#pragma warning disable RS0030 // The number of threads doesn't affect any result.
        MaxDegreeOfParallelism = Math.Min(4, Environment.ProcessorCount),
#pragma warning restore RS0030
    };

    public static void ForEach<T>(IReadOnlyList<T> items, Action<T> action) => For(items.Count, i => action(items[i]));

    /// <summary>If several actions fail, it rethrows the exception of the lowest index, as a loop would.</summary>
    /// <param name="portion">The number of actions for each thread. Up to this number, this thread runs
    /// them.</param>
    public static void For(int count, Action<int> action, int portion = Portion)
    {
        if (count <= portion)
        {
            for (var i = 0; i < count; i++)
                action(i);
            return;
        }

        var failures = new ConcurrentDictionary<int, Exception>();
        Parallel.ForEach(Partitioner.Create(0, count, portion), Threads, (range, state) =>
        {
            var (from, to) = range;
            try
            {
                for (var i = from; i < to; i++)
                    action(i);
            }
            catch (Exception e)
            {
                failures[from] = e;
                // Earlier ranges still run.
                state.Break();
            }
        });
        if (!failures.IsEmpty)
            ExceptionDispatchInfo.Throw(failures[failures.Keys.Min()]);
    }
}
