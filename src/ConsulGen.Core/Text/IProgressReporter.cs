namespace ConsulGen.Core.Text;

/// <summary>Lets a library say how far a slow step is, without printing. Implementations are thread-safe.</summary>
public interface IProgressReporter
{
    /// <param name="work">Such as "Writing file", which the count follows. It must fit in a line of 40 columns.</param>
    /// <param name="total">The number of calls of <see cref="Count"/> that will follow, if it is known.</param>
    void Begin(string work, int? total = null);

    /// <summary>Counts one item of the current step.</summary>
    void Count();
}
