using System.Collections;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ConsulGen.Import;

/// <summary>Reads and writes the JSON of an <see cref="ObservedCluster"/>, without reflection.</summary>
public static class ObservedJson
{
    /// <summary>Options that reject missing fields, and nulls where the type allows none.</summary>
    /// <param name="types">Generated code for more types.</param>
    public static JsonSerializerOptions CreateOptions(params IJsonTypeInfoResolver[] types) =>
        new()
        {
            TypeInfoResolver = JsonTypeInfoResolver
                .Combine([ObservedTypes.Default, .. types])
                .WithAddedModifier(RejectNullItems),
            PropertyNameCaseInsensitive = true,
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            DefaultBufferSize = 1 << 16,
            NewLine = "\n",
            WriteIndented = true,
        };

    /// <summary>Writes the file of <c>audit --save</c>: JSON in UTF-8, with a line feed at its end.</summary>
    public static byte[] Write(ObservedCluster cluster) =>
        [.. JsonSerializer.SerializeToUtf8Bytes(cluster, CreateOptions().GetTypeInfo<ObservedCluster>()), (byte)'\n'];

    /// <summary>
    /// Parses the file of <c>audit --save</c>. Null if <see cref="Write"/> of this version didn't write the bytes.
    /// </summary>
    public static ObservedCluster? Parse(byte[] json)
    {
        var options = CreateOptions();
        options.AllowDuplicateProperties = false;
        try
        {
            var cluster = JsonSerializer.Deserialize(json, options.GetTypeInfo<ObservedCluster>());
            // The parser doesn't decode the texts of free-form JSON. Writing each entry makes a broken text fail now,
            // and not later.
            foreach (var entry in cluster?.ConfigEntries.Value ?? [])
                entry.ToJsonString();
            return cluster is { Format: ObservedCluster.CurrentFormat, Datacenters: [_, ..] } ? cluster : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Rejects null items in lists and maps. The serializer itself checks only the annotations of properties.
    /// </summary>
    private static void RejectNullItems(JsonTypeInfo type)
    {
        if (type.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)
            type.OnDeserialized = collection =>
            {
                foreach (var item in collection is IDictionary map ? map.Values : (IEnumerable)collection)
                    if (item is null)
                        throw new JsonException();
            };
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ObservedCluster))]
internal sealed partial class ObservedTypes : JsonSerializerContext;
