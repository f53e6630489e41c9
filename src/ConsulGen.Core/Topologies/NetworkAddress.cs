using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>An address that is unique in the whole deployment.</summary>
/// <param name="Address">An IP address or a name, from <see cref="Consul.Address.Canonical"/>.</param>
/// <param name="Network">See <see cref="Host.Network"/>.</param>
public readonly record struct NetworkAddress(string Address, string? Network)
{
    public override string ToString() => Network is null ? Address : $"{Address} of {Network}";
}

/// <summary>Equal for hosts on the same <see cref="Machine"/>. All loopback addresses are one machine.</summary>
public readonly record struct MachineId
{
    private readonly NetworkAddress _address;

    public MachineId(NetworkAddress address) =>
        _address = Address.IsLoopback(address.Address) ? new NetworkAddress("localhost", null) : address;

    public override string ToString() => _address.ToString();
}
