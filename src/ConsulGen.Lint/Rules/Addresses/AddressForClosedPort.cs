using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AddressForClosedPort : ConfigRule
{
    private static readonly (string Plain, string Tls)[] Listeners = [("http", "https"), ("grpc", "grpc_tls")];

    protected override void Check(Agent agent, Report report)
    {
        foreach (var (plain, tls) in Listeners)
            if (
                agent.Config.At("addresses", plain) is ScalarValue address
                // `tls.https` derives such an address, which the author didn't write.
                && address.Span.Text.Contains(address.Text, StringComparison.Ordinal)
                && agent.Config.At("addresses", tls) is null
                && agent.Ports[plain].IsOff
                && agent.Ports[tls].IsOpen
                && agent.Config.Text("client_addr") is { } actual and not "127.0.0.1"
                && actual != address.Text
            )
                report(
                    address.Span,
                    $"`addresses.{plain}` is for a port that is off. The port `{tls}` still listens on `client_addr`.",
                    $"Set `addresses.{tls}` to this address."
                );
    }
}
