using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using Fluid;
using Fluid.Values;

namespace ConsulGen.Core;

/// <summary>
/// Converts inventory values for templates. In Liquid, an unknown name is silently empty, so this class records unknown
/// names.
/// </summary>
internal sealed class TemplateValues
{
    private static readonly SearchValues<char> Digits = SearchValues.Create(".0123456789");

    /// <summary>Lists that many hosts share. All other values are released with their host.</summary>
    private readonly Dictionary<Value, FluidValue> _shared = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// Unknown names that the template used, and the names that exist there. Null if the value is a secret.
    /// </summary>
    public List<(string Path, IEnumerable<string>? Others)> Missing { get; } = [];

    public FluidValue Convert(Value? value, string path) =>
        value switch
        {
            ScalarValue { Kind: ScalarKind.Boolean } scalar => BooleanValue.Create(scalar.Text == "true"),
            ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } scalar
                when !IsCode(scalar)
                    && decimal.TryParse(
                        scalar.Text,
                        NumberStyles.Float,
                        CultureInfo.InvariantCulture,
                        out var number
                    ) => NumberValue.Create(number),
            ScalarValue { Kind: not ScalarKind.Null } scalar => StringValue.Create(scalar.Spelling),
            ListValue list => _shared.TryGetValue(list, out var known)
                ? known
                : ArrayValue.Create([.. list.Items.Select(i => Convert(i, path + "[]"))]),
            MapValue map => new Mapping(map, path, this),
            // Templates can't read secrets, so that no secret gets into the bundle.
            _ => NilValue.Instance,
        };

    /// <summary>
    /// Whether the value would lose a zero as a number, such as release 1.20 or mode 0640. Liquid's filters can also
    /// calculate with strings.
    /// </summary>
    private static bool IsCode(ScalarValue scalar) =>
        scalar.Spelling != scalar.Text && !scalar.Spelling.AsSpan().ContainsAnyExcept(Digits);

    /// <summary>Converts a shared list once.</summary>
    public void Share(ListValue list, string path) => _shared[list] = Convert(list, path);

    /// <summary>Converts the value to Fluid's own types, which its JSON filter needs.</summary>
    public static FluidValue Plain(FluidValue value, TemplateOptions options) =>
        value switch
        {
            Mapping mapping => FluidValue.Create(
                mapping.Entries.ToDictionary(e => e.Key, e => Plain(e.Value, options), StringComparer.Ordinal),
                options
            ),
            ArrayValue list => ArrayValue.Create([.. list.Values.Select(v => Plain(v, options))]),
            _ => value,
        };

    private sealed class Mapping(MapValue map, string path, TemplateValues names) : FluidValue
    {
        /// <summary>Without secrets.</summary>
        public IEnumerable<(string Key, FluidValue Value)> Entries =>
            map
                .Entries.Where(e => e.Value is not SecretValue)
                .Select(e => (e.Key, names.Convert(e.Value, $"{path}.{e.Key}")));

        public override FluidValues Type => FluidValues.Dictionary;

        public override ValueTask<FluidValue> GetValueAsync(string name, TemplateContext context) => new(Get(name));

        public override ValueTask<FluidValue> GetIndexAsync(FluidValue index, TemplateContext context) =>
            new(Get(index.ToStringValue(context)));

        public override ValueTask<bool> ContainsAsync(FluidValue value, TemplateContext context) =>
            new(map.Find(value.ToStringValue(context)) is { Value: not SecretValue });

        /// <summary>Pairs of key and value, like other mappings in Liquid.</summary>
        public override async IAsyncEnumerable<FluidValue> EnumerateAsync(TemplateContext context)
        {
            await ValueTask.CompletedTask;
            foreach (var (key, value) in Entries)
                yield return ArrayValue.Create([StringValue.Create(key), value]);
        }

        public override bool Equals(FluidValue? other) => ReferenceEquals(this, other);

        public override bool Equals(object? obj) => ReferenceEquals(this, obj);

        public override int GetHashCode() => map.GetHashCode();

        public override bool ToBooleanValue(TemplateContext context) => true;

        public override decimal ToNumberValue(TemplateContext context) => 0;

        public override object ToObjectValue(TemplateContext context) => this;

        public override string ToStringValue(TemplateContext context)
        {
            names.Missing.Add((path, []));
            return "";
        }

        public override ValueTask WriteToAsync(IFluidOutput output, TextEncoder encoder, TemplateContext context)
        {
            names.Missing.Add((path, []));
            return ValueTask.CompletedTask;
        }

        private FluidValue Get(string name)
        {
            var value = map[name];
            if (value is not null and not SecretValue)
                return names.Convert(value, $"{path}.{name}");
            names.Missing.Add(($"{path}.{name}", value is null ? map.Entries.Select(e => e.Key) : null));
            return NilValue.Instance;
        }
    }
}

/// <summary>
/// Serializes values for Fluid's <c>json</c> filter without reflection, which native binaries don't have.
/// </summary>
[JsonSerializable(typeof(FluidValue))]
internal sealed partial class ValueJson : JsonSerializerContext;
