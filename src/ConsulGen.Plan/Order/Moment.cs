namespace ConsulGen.Plan;

/// <summary>A moment of a deployment: just before one of its stages, or during it.</summary>
/// <param name="Stage">
/// The index of the stage: -1 for the manual steps before the deployment, and the number of stages for those after it.
/// </param>
internal readonly record struct Moment(int Stage, bool IsDuring) : IComparable<Moment>
{
    /// <summary>A moment before all manual steps and stages.</summary>
    public static Moment DistantPast { get; } = Before(int.MinValue / 2);

    /// <summary>A moment after all manual steps and stages.</summary>
    public static Moment DistantFuture { get; } = Before(int.MaxValue / 2);

    public Moment Previous => IsDuring ? Before(Stage) : During(Stage - 1);

    public Moment Next => IsDuring ? After(Stage) : During(Stage);

    public static Moment Before(int stage) => new(stage, IsDuring: false);

    public static Moment During(int stage) => new(stage, IsDuring: true);

    public static Moment After(int stage) => Before(stage + 1);

    public static Moment Min(Moment a, Moment b) => a < b ? a : b;

    public static Moment Max(Moment a, Moment b) => a > b ? a : b;

    public static bool operator <(Moment a, Moment b) => a.CompareTo(b) < 0;

    public static bool operator >(Moment a, Moment b) => a.CompareTo(b) > 0;

    public static bool operator <=(Moment a, Moment b) => a.CompareTo(b) <= 0;

    public static bool operator >=(Moment a, Moment b) => a.CompareTo(b) >= 0;

    public int CompareTo(Moment other) => (Stage, IsDuring).CompareTo((other.Stage, other.IsDuring));
}

/// <summary>The moments from <paramref name="First"/> to <paramref name="Last"/>, including both.</summary>
internal readonly record struct Period(Moment First, Moment Last)
{
    public static Period Always { get; } = new(Moment.DistantPast, Moment.DistantFuture);

    /// <summary>An empty period, at the start of the deployment.</summary>
    public static Period Empty { get; } = new(Moment.Before(0), Moment.Before(0).Previous);

    public bool IsEmpty => First > Last;

    public static Period From(Moment first) => Always with { First = first };

    public static Period Until(Moment last) => Always with { Last = last };

    public bool Contains(Moment moment) => First <= moment && moment <= Last;

    public Period Intersect(Period other) => new(Moment.Max(First, other.First), Moment.Min(Last, other.Last));
}
