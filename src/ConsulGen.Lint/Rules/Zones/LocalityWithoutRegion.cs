using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LocalityWithoutRegion : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions.Where(d => d.Agent.Version.Has(Feature.LocalityChecked)))
        {
            Check(defined.Agent, defined.Agent.Config, "locality", "Consul refuses to start", report);
            foreach (var service in defined.Services)
                Check(defined.Agent, service, "service.locality", "Consul rejects the configuration", report);
        }
    }

    private static void Check(Agent agent, MapValue owner, string name, string consequence, Report report)
    {
        var locality = owner.Map("locality");
        if (DefinitionKeys.IsSet(locality, "zone") && !DefinitionKeys.IsSet(locality, "region"))
            report(
                agent.SpanOf(locality["zone"]),
                $"`{name}.zone` is set without `{name}.region`. {consequence}.",
                $"Set `{name}.region`."
            );
    }
}
