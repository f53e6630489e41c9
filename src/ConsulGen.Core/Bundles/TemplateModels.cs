using System.Text.Json.Serialization;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The models of the built-in templates. Their public properties are the variables, in snake case: strings, integers,
/// booleans, lists and other records. The JSON generator writes the code that reads them without reflection.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(AlertsModel))]
[JsonSerializable(typeof(BackupModel))]
[JsonSerializable(typeof(BindAddressModel))]
[JsonSerializable(typeof(DnsForwardModel))]
[JsonSerializable(typeof(EnvoyModel))]
[JsonSerializable(typeof(FirewallModel))]
[JsonSerializable(typeof(FirewallUnitModel))]
[JsonSerializable(typeof(HaproxyModel))]
[JsonSerializable(typeof(KeepalivedModel))]
[JsonSerializable(typeof(NginxModel))]
[JsonSerializable(typeof(PoolModel))]
[JsonSerializable(typeof(ReadmeModel))]
[JsonSerializable(typeof(RejoinModel))]
[JsonSerializable(typeof(RunbookModel))]
[JsonSerializable(typeof(SupervisorModel))]
[JsonSerializable(typeof(SystemdModel))]
[JsonSerializable(typeof(VipScriptModel))]
internal sealed partial class TemplateModels : JsonSerializerContext;
