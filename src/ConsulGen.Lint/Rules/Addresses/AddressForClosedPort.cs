using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AddressForClosedPort : ConfigRule
{
    private static readonly (string Plain, string Tls)[] Listeners = [("http", "https"), ("grpc", "grpc_tls")];

    protected override void Check(Agent agent, Report report)
    {
        foreach (var (plain, tls) in Listeners)
        {
            if (agent.Config.At("addresses", plain) is not ScalarValue address)
                continue;
            // Only a written address is reported. The preset `tls.https` also derives one, which isn't a mistake.
            var isWritten = address.Span.Via is null
                ? address.Span.Text.Contains(address.Text, StringComparison.Ordinal)
                : agent.Security.Tls?.Leaves().Any(value => value.Span == address.Span) is not true;
            if (!isWritten || agent.Config.At("addresses", tls) is not null)
                continue;
            var onlyTlsIsOpen = agent.Ports[plain].IsOff && agent.Ports[tls].IsOpen;
            if (!onlyTlsIsOpen)
                continue;
            var tlsAddress = agent.Config.Text("client_addr");
            if (tlsAddress is null or "127.0.0.1" || tlsAddress == address.Text)
                continue;
            report(
                address.Span,
                $"`addresses.{plain}` is for a port that is off. The port `{tls}` still listens on `client_addr`.",
                $"Set `addresses.{tls}` to this address."
            );
        }
    }
}
