namespace ConsulGen.Core.Consul;

/// <summary>A port of an agent, which is open or off. The default value is off.</summary>
/// <remarks>An open port can be above 65535 in an invalid inventory, which a rule reports.</remarks>
public readonly record struct Port
{
    private readonly int _number;

    /// <param name="number">As in Consul's <c>ports</c>, where 0 and negative numbers mean off.</param>
    public Port(int number) => _number = Math.Max(number, 0);

    public bool IsOpen => _number > 0;

    public bool IsOff => !IsOpen;

    /// <summary>The value for Consul's <c>ports</c>, which is -1 for a port that is off.</summary>
    public int Number => IsOpen ? _number : -1;

    public override string ToString() => Number.ToString(CultureInfo.InvariantCulture);
}
