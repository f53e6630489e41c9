using System.Diagnostics.CodeAnalysis;
using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using NJsonSchema;
using NJsonSchema.Validation;

namespace ConsulGen.Core.Inventories;

/// <summary>Turns the errors of NJsonSchema into findings, in words that operators understand.</summary>
internal sealed class SchemaFindings(JsonSchema root, YamlJsonReader reader, FindingBag findings)
{
    /// <summary>How the schema begins a list of allowed words.</summary>
    private const string Several = "one of ";

    /// <summary>The errors about single values, without those that only group others.</summary>
    public static IEnumerable<ValidationError> Flatten(IEnumerable<ValidationError> errors) =>
        errors.SelectMany(error => FindInnerErrors(error) is { } inner ? Flatten(inner) : [error]);

    /// <param name="error">One of <see cref="Flatten"/>.</param>
    public void Report(ValidationError error)
    {
        var schema = error.Schema.ActualSchema;
        var node = reader.NodeAt(error.LineNumber);
        switch (error.Kind)
        {
            case ValidationErrorKind.NoAdditionalPropertiesAllowed:
                UnknownKey(node, schema);
                break;
            // The unknown key is reported, and its help suggests the missing one.
            case ValidationErrorKind.PropertyRequired
                when node is not YamlMapping || IsMisspelt(node, error.Property ?? "", schema):
                break;
            case ValidationErrorKind.PropertyRequired:
                MissingKey(node, error.Property ?? "", schema);
                break;
            case ValidationErrorKind.NotInEnumeration:
                NotAllowed(node, schema);
                break;
            case ValidationErrorKind.PatternMismatch:
                PatternMismatch(node, schema);
                break;
            case ValidationErrorKind.NumberTooBig or ValidationErrorKind.NumberTooSmall:
                findings.Add(
                    "value-not-allowed",
                    node.Span,
                    $"{Describe(node)} is out of range{For(node)}.",
                    schema.Maximum is null
                        ? $"Use {schema.Minimum} or more."
                        : $"Use a number from {schema.Minimum} to {schema.Maximum}."
                );
                break;
            default:
                WrongType(node, schema);
                break;
        }
    }

    private static IEnumerable<ValidationError>? FindInnerErrors(ValidationError error) =>
        error switch
        {
            // The errors of a mapping's or a list's items are inside one error.
            ChildSchemaValidationError
            {
                Kind: ValidationErrorKind.AdditionalPropertiesNotValid or ValidationErrorKind.ArrayItemNotValid
            } children => children.Errors.Values.SelectMany(e => e),
            // If several types are allowed, the value can have one of them and still contain mistakes.
            MultiTypeValidationError several => several.Errors.Values.FirstOrDefault(e => !e.Any(IsAboutType)),
            _ => null,
        };

    private static bool IsAboutType(ValidationError error) =>
        error.Kind
            is ValidationErrorKind.StringExpected
                or ValidationErrorKind.NumberExpected
                or ValidationErrorKind.IntegerExpected
                or ValidationErrorKind.BooleanExpected
                or ValidationErrorKind.ObjectExpected
                or ValidationErrorKind.ArrayExpected
                or ValidationErrorKind.NullExpected;

    private static bool IsMisspelt(YamlNode node, string key, JsonSchema schema) =>
        node is YamlMapping mapping
        && mapping.Entries.Any(e =>
            !schema.Properties.ContainsKey(e.Key.Text)
            && KeySynonyms.Suggest(e.Key.Text, schema.Properties.Keys) == key
        );

    private void UnknownKey(YamlNode node, JsonSchema schema)
    {
        var key = node is YamlScalar scalar ? scalar.Text : "";
        // The rules for agent keys report these, with the Consul releases that have the key.
        if (findings.IsFull || InventorySchema.Expected(schema, "x-rule") is not null)
            return;
        // Where names are free, the schema describes their form. Where a mapping or one word is allowed, it
        // describes the word.
        var hasFreeNames = schema.PatternProperties.Count > 0 || schema.Properties.Count == 0;
        if (hasFreeNames && InventorySchema.Expected(schema, "x-expected") is { } expected)
        {
            findings.Add(
                "unknown-key",
                node.Span,
                $"`{Abbreviate(key)}` is not a valid key name in this section.",
                $"Use {expected}."
            );
            return;
        }

        var known = schema.Properties.Keys.ToList();
        var close = KeySynonyms.Suggest(key, known);
        var mapping = reader.MappingOf(node)!;
        var misplaced = new MisplacedKeys(root, schema, mapping, reader.KeyOf(mapping)?.Text);
        var move = IsCaseOf(key, close) ? null : misplaced.Suggest(key);
        var isSure = IsCaseOf(key, close) || (move is null && Suggestion.IsSure(key, close, known));
        var canFix = isSure && mapping.Entries.Count(e => e.Key == node || IsCaseOf(e.Key.Text, close)) == 1;
        var suggestion = $"Did you mean `{close}`?";
        if (close is null)
            suggestion = misplaced.DescribeValidKeys(FindRole(mapping));
        else if (key == close + "+")
            suggestion = "Remove the `+`. It works only for lists that hosts inherit.";
        findings.Add(
            "unknown-key",
            node.Span,
            $"`{Abbreviate(key)}` is not a valid key here.",
            move ?? suggestion,
            canFix && close is not null ? Fix.Word(node.Span, key, close) : null
        );
    }

    /// <summary>The key of the role that a node is in. Null if it is in none.</summary>
    private string? FindRole(YamlNode node)
    {
        var path = new List<string>();
        for (var key = reader.KeyOf(node); key is not null; key = reader.KeyOf(reader.MappingOf(key)!))
            path.Insert(0, key.Text);
        return path is ["datacenters", _, var role, ..] ? role : null;
    }

    private void MissingKey(YamlNode node, string key, JsonSchema schema)
    {
        // Where a scalar or { secret: name } is allowed, another mapping lacks the key `secret`.
        if (InventorySchema.Expected(schema, "x-words") is { } words)
            findings.Add("wrong-type", node.Span, MustBe(node, words), $"Use {words}, or `{{ secret: NAME }}`.");
        else if (reader.KeyOf(node) is { } owner)
            findings.Add(
                "missing-key",
                owner.Span,
                $"`{Abbreviate(owner.Text)}` has no `{key}`.",
                key switch
                {
                    "address" => "Add the host's IP address or DNS name, such as `address: 10.0.0.1`. "
                        + InventoryReader.PoolHelp,
                    "registered_by" => "Set `registered_by` to the name of the agent that registers and checks the "
                        + "services of this host.",
                    _ => $"Add `{key}`.",
                }
            );
        else
            findings.Add(
                "missing-key",
                node.Span,
                $"The inventory has no `{key}`.",
                $"Add `{key}`. If this file is a part or a base, use its directory or the file that extends it."
            );
    }

    private void NotAllowed(YamlNode node, JsonSchema schema)
    {
        var allowed = schema
            .Enumeration.Where(v => v is not null)
            .Select(v => Convert.ToString(v, CultureInfo.InvariantCulture) ?? "")
            .ToList();
        var close = node is YamlScalar scalar ? KeySynonyms.Suggest(scalar.Text, allowed) : null;
        AddUnknownWord(
            node,
            close is not null
                ? $"Did you mean `{close}`?"
                : $"Use {InventorySchema.Expected(schema, "x-expected") ?? Choices(allowed, "or")}.",
            node is YamlScalar word && IsCaseOf(word.Text, close) ? Fix.Word(node.Span, word.Text, close) : null
        );
    }

    private void AddUnknownWord(YamlNode node, string help, Fix? fix = null) =>
        findings.Add(
            new Finding("value-not-allowed", Severity.Error, node.Span, NotValid(node), help)
            {
                Fix = fix,
                IsUnknownToConsul = node is YamlScalar { Text.Length: > 0 } && IsForConsul(node),
            }
        );

    /// <summary>Whether the value is below a key whose content Consul reads itself.</summary>
    private bool IsForConsul(YamlNode node) =>
        reader.KeyOf(node) is { } key
        && (key.Text is "agent" or "services" || (reader.MappingOf(key) is { } parent && IsForConsul(parent)));

    private void PatternMismatch(YamlNode node, JsonSchema schema)
    {
        // Another rule reports this value, with more detail. For a mapping, that rule is about its keys.
        if (InventorySchema.Expected(schema, "x-rule") is not null && !schema.Type.HasFlag(JsonObjectType.Object))
            return;
        if (InventorySchema.Expected(schema, "x-expected") is not { } expected)
            WrongType(node, schema);
        else if (expected.StartsWith(Several, StringComparison.Ordinal))
            AddUnknownWord(node, Correction(node, expected));
        else
            findings.Add("value-not-allowed", node.Span, NotValid(node), Correction(node, expected));
    }

    private void WrongType(YamlNode node, JsonSchema schema)
    {
        // The rule plaintext-secret reports it, whatever its type is.
        if (IsSecret(schema) && node is YamlScalar { Text.Length: > 0 })
            return;
        // NotAllowed lists the allowed values, which says more than their type.
        if (schema.Enumeration.Count > 0 && !IsInEnumeration(node, schema))
            return;
        var wantsInteger = schema.Type.HasFlag(JsonObjectType.Integer);
        if (wantsInteger && node is YamlScalar { Plain: true } number && IsHugeNumber(number.Text))
        {
            findings.Add("value-not-allowed", node.Span, $"{Describe(node)} is out of range.", "Use a smaller number.");
            return;
        }

        var expected = InventorySchema.Expected(schema, "x-words")
            // With free names as keys, x-expected describes the names.
            ?? (schema.PatternProperties.Count > 0 ? null : InventorySchema.Expected(schema, "x-expected"))
            ?? Words(IntendedType(schema));
        findings.Add(
            "wrong-type",
            node.Span,
            MustBe(node, expected),
            Correction(node, schema),
            node is YamlScalar scalar && !IsMisunderstood(scalar, schema) && !IsCommandLine(node)
                ? FixType(scalar, schema)
                : null
        );
    }

    /// <summary>Whether a number or a boolean is in the place of a text that it can't be, even in quotes.</summary>
    private bool IsMisunderstood(YamlScalar scalar, JsonSchema schema)
    {
        if (reader.KeyOf(scalar) is not { } key || !NeedsQuotes(scalar, schema))
            return false;
        // Below a free name, as in `meta`, any text is valid.
        if (!SchemaPlace.ListFrom(root).Any(place => place.Schema == schema && place.Path[^1] == key.Text))
            return false;
        var isPath = key.Text.Split('_')[^1] is "dir" or "file" or "path" or "binary" or "dest";
        return bool.TryParse(scalar.Text, out _) || isPath || key.Text is "node_id" or "log_level";
    }

    private static bool IsInEnumeration(YamlNode node, JsonSchema schema) =>
        node is YamlScalar scalar
        && schema.Enumeration.Any(v => Convert.ToString(v, CultureInfo.InvariantCulture) == scalar.Text);

    /// <summary>Whether the text is an integer with more than 64 bits.</summary>
    private static bool IsHugeNumber(string text) =>
        text.TrimStart('-', '+') is { Length: > 0 } digits
        && digits.All(char.IsAsciiDigit)
        && !long.TryParse(text, CultureInfo.InvariantCulture, out _);

    private static bool IsCaseOf(string word, [NotNullWhen(true)] string? other) =>
        string.Equals(word, other, StringComparison.OrdinalIgnoreCase);

    /// <summary>The same value with the expected type. Null if the value could change.</summary>
    private static Fix? FixType(YamlScalar scalar, JsonSchema schema)
    {
        var takesText = TakesText(schema, scalar.Text);
        var (kind, text) = CoreSchema.Resolve(new YamlScalar(scalar.Span, scalar.Text, plain: true));
        if (IsFlag(schema) && scalar.Plain && FlagOf(scalar.Text) is { } flag)
            return Fix.Word(scalar.Span, scalar.Text, flag);
        if (!scalar.Plain && !takesText && text == scalar.Text && kind != ScalarKind.String && AllowsType(schema, kind))
            return Fix.Unquoted(scalar.Span, scalar.Text);
        if (NeedsQuotes(scalar, schema) && kind is ScalarKind.Integer or ScalarKind.Float or ScalarKind.Boolean)
            return Fix.Quoted(scalar.Span, scalar.Text);
        if (!schema.Type.HasFlag(JsonObjectType.Array) || takesText || schema.Item?.ActualSchema is not { } item)
            return null;
        var isText = !scalar.Plain || kind == ScalarKind.String;
        var fitsAsItem = isText ? TakesText(item, scalar.Text) : AllowsType(item, kind);
        return fitsAsItem ? Fix.WrapInList(scalar.Span, scalar.Text) : null;
    }

    private static bool IsFlag(JsonSchema schema) =>
        (schema.Type & ~(JsonObjectType.Null | JsonObjectType.String | JsonObjectType.Object))
        == JsonObjectType.Boolean;

    /// <summary>YAML 1.1 uses these words for true and false, and people still write them.</summary>
    private static string? FlagOf(string text) =>
        text.ToLowerInvariant() switch
        {
            "yes" or "on" => "true",
            "no" or "off" => "false",
            _ => null,
        };

    /// <summary>Whether the scalar would be valid in quotes.</summary>
    private static bool NeedsQuotes(YamlScalar scalar, JsonSchema schema) =>
        scalar.Plain && !schema.Type.HasFlag(JsonObjectType.Array) && TakesText(schema, scalar.Text);

    private static bool TakesText(JsonSchema schema, string text) =>
        schema.Type.HasFlag(JsonObjectType.String)
        && (schema.Pattern is null || Regex.IsMatch(text, schema.Pattern, RegexOptions.CultureInvariant));

    private static bool AllowsType(JsonSchema schema, ScalarKind kind) =>
        schema.Type.HasFlag(
            kind switch
            {
                ScalarKind.Boolean => JsonObjectType.Boolean,
                ScalarKind.Integer => JsonObjectType.Integer,
                ScalarKind.Float => JsonObjectType.Number,
                _ => JsonObjectType.Null,
            }
        );

    private string Correction(YamlNode node, JsonSchema schema)
    {
        var type = IntendedType(schema);
        if (IsSecret(schema))
            return "Write `{ secret: NAME }`.";
        if (node is YamlSequence && reader.KeyOf(node) is { Text: "hosts" })
            return "Write each host as a key: `web1: { address: 10.0.0.1 }`.";
        var isHost = schema.Properties.ContainsKey("wan_address") && !MisplacedKeys.IsAddress(node);
        if (isHost && node is YamlScalar && reader.KeyOf(node) is { Text: "from" or "file" or "inventory" })
            return "To take hosts from Ansible, write `hosts_from: { file: hosts.json, group: NAME }` in place of "
                + "`hosts`. `consulgen init --from hosts.ini` sets that up.";
        if (reader.KeyOf(node) is { Text: "log_level" })
            return "Use the name of a log level, such as `INFO` or `DEBUG`.";
        if (node is YamlScalar wrong && IsMisunderstood(wrong, schema))
            return reader.KeyOf(node)!.Text == "node_id"
                ? "Remove it, and Consul creates an ID. Or write a UUID."
                : "Remove it, or write the name, path or other text that this key takes.";
        if (node is YamlMapping && reader.KeyOf(node) is { Text: "environment" or "Environment" })
            return "Move the variables to the key `environment`, beside `systemd` and `supervisor`, as in "
                + "`environment: { GOMAXPROCS: 2 }`.";
        if (node is YamlScalar version && InventorySchema.Expected(schema, "x-rule") == "unsupported-version")
            return ReleaseLine.SuggestVersion(version.Text);
        if (MisplacedKeys.IsAddress(node) && schema.Properties.ContainsKey("address"))
            return $"Write `{{ address: {((YamlScalar)node).Text} }}`.";
        if (InventorySchema.Expected(schema, "x-expected") is { } expected && !type.HasFlag(JsonObjectType.Object))
            return $"Use {expected}.";
        var words = InventorySchema.Expected(schema, "x-words") ?? Words(type);
        if (IsCommandLine(node) && type.HasFlag(JsonObjectType.Array))
            return CommandArguments.SuggestList(reader.KeyOf(node)!.Text, ((YamlScalar)node).Text);
        if (node is YamlScalar scalar && FindScalarCorrection(scalar, schema, type) is { } correction)
            return correction;
        var isCollection = (type & (JsonObjectType.Object | JsonObjectType.Array)) != 0;
        if (isCollection && FindExample(node, schema) is { } example)
            return $"Use {words}, as in `{example}`.";
        return node is YamlSequence && words == "a mapping"
            ? "Write `key: value` pairs instead of a list."
            : $"Use {words}.";
    }

    private bool IsCommandLine(YamlNode node) =>
        node is YamlScalar { Text: not ['[', ..] } scalar
        && CommandArguments.IsKey(reader.KeyOf(node)?.Text)
        && CommandArguments.IsCommandLine(scalar.Text);

    /// <summary>Shows the node's key with a value of the right shape. Null if the schema has nothing to show.</summary>
    private string? FindExample(YamlNode node, JsonSchema schema)
    {
        var key = reader.KeyOf(node);
        if (key is not null && InventorySchema.Expected(schema, "x-example") is { } own)
            return $"{Abbreviate(key.Text)}: {own}";
        // Below a free name, the example of the parent shows the shape.
        var place = SchemaPlace.ListFrom(root).FirstOrDefault(place => place.Schema == schema);
        if (place is { Path: [.., not SchemaPlace.AnyName and var name, SchemaPlace.AnyName], Parent: { } parent }
            && InventorySchema.Expected(parent.Schema, "x-example") is { } outer)
            return $"{name}: {outer}";
        var keys = schema.Properties.Where(p => !p.Value.ActualSchema.IsDeprecated).Select(p => p.Key + ": …").Take(2);
        return key is not null && keys.Any() ? $"{Abbreviate(key.Text)}: {{ {string.Join(", ", keys)} }}" : null;
    }

    /// <summary>The fix for a typical mistake in a scalar. Null if it shows none.</summary>
    private static string? FindScalarCorrection(YamlScalar scalar, JsonSchema schema, JsonObjectType type)
    {
        var text = scalar.Text;
        var isAddress = IPAddress.TryParse(text, out _);
        var looksLikeKeyAndValue = scalar.Plain && text.Contains(':', StringComparison.Ordinal) && !isAddress;
        if (looksLikeKeyAndValue && !type.HasFlag(JsonObjectType.String))
            return "Add a space after the colon.";
        if (NeedsQuotes(scalar, schema))
            return $"Put it in quotes: `\"{Abbreviate(text)}\"`.";
        if (type.HasFlag(JsonObjectType.Array))
        {
            var isQuotedList = text.StartsWith('[') && text.EndsWith(']') && !isAddress;
            if (isQuotedList)
                return "Remove the quotes around the list.";
            var isFlagOrEmpty = scalar.Plain && text is "true" or "false" or "";
            return isFlagOrEmpty ? null : $"Write a list: `[{Abbreviate(text)}]`.";
        }

        if (IsFlag(schema) && scalar.Plain && FlagOf(text) is { } flag)
            return $"Write `{flag}`.";
        // A plain number is a valid IP address for .NET too.
        if (type.HasFlag(JsonObjectType.Integer) && isAddress && text.AsSpan().ContainsAny('.', ':'))
            return "Use a port number. To set the address, use `addresses` or `client_addr`.";
        var wantsNumberOrFlag = (type & (JsonObjectType.Integer | JsonObjectType.Boolean | JsonObjectType.Number)) != 0;
        var looksLikeNumberOrFlag = bool.TryParse(text, out _) || text.Any(char.IsAsciiDigit);
        if (!scalar.Plain && wantsNumberOrFlag && looksLikeNumberOrFlag)
            return "Remove the quotes.";
        var isShortNumber = text.Length is > 0 and < 10 && text.All(char.IsAsciiDigit);
        return IsDuration(schema) && isShortNumber ? $"Add a unit, such as `{text}s` for seconds." : null;
    }

    /// <param name="expected">The schema's description, such as <c>one of TLSv1_2, TLSv1_3</c>, of which
    /// <c>tls12</c> means the first.</param>
    private static string Correction(YamlNode node, string expected)
    {
        if (!expected.StartsWith(Several, StringComparison.Ordinal))
            return $"Use {expected}.";
        var known = expected[Several.Length..].Split(", ");
        if (node is not YamlScalar { Text.Length: > 0 } scalar)
            return $"Use {Choices(known, "or")}.";
        var close = known.FirstOrDefault(k => Squeezed(k) == Squeezed(scalar.Text))
            ?? Suggestion.For(scalar.Text, known);
        return close is null ? $"Use {Choices(known, "or")}." : $"Did you mean `{close}`?";

        static string Squeezed(string text) =>
            string.Concat(text.Where(char.IsLetterOrDigit))
                .ToLowerInvariant()
                .Replace("v", "", StringComparison.Ordinal);
    }

    private string MustBe(YamlNode node, string expected) =>
        $"{(reader.KeyOf(node) is { } key ? $"`{Abbreviate(key.Text)}`" : "This value")} must be {expected}, but "
        + $"is {Describe(node)}.";

    private string NotValid(YamlNode node) =>
        node is YamlScalar { Text: "" } && reader.KeyOf(node) is { } key
            ? $"`{Abbreviate(key.Text)}` has no value."
            : $"{Describe(node)} is not a valid value{For(node)}.";

    private string For(YamlNode node) => reader.KeyOf(node) is { } key ? $" for `{Abbreviate(key.Text)}`" : "";

    /// <summary>`a`, `b` or `c`.</summary>
    public static string Choices(IEnumerable<string> values, string last) =>
        Enumerate([.. values.Order(StringComparer.Ordinal).Select(v => $"`{v}`")], last);

    private static string Enumerate(List<string> items, string last) =>
        items.Count < 2 ? string.Concat(items) : $"{string.Join(", ", items.SkipLast(1))} {last} {items[^1]}";

    private static bool IsDuration(JsonSchema schema) =>
        InventorySchema.Expected(schema, "x-words")?.StartsWith("a duration", StringComparison.Ordinal) is true;

    private static bool IsSecret(JsonSchema schema) => InventorySchema.Expected(schema, "x-secret") is not null;

    private static string Describe(YamlNode node) =>
        node switch
        {
            YamlMapping => "a mapping",
            YamlSequence => "a list",
            YamlScalar { Text: "", Plain: true } => "empty",
            YamlScalar { Plain: false } scalar => $"`\"{Abbreviate(scalar.Text)}\"`",
            YamlScalar scalar => $"`{Abbreviate(scalar.Text)}`",
        };

    /// <summary>Without the string that is allowed only as a placeholder for a list or a mapping.</summary>
    private static JsonObjectType IntendedType(JsonSchema schema) =>
        schema.Pattern?.StartsWith('^') is true && (schema.Type & (JsonObjectType.Array | JsonObjectType.Object)) != 0
            ? schema.Type & ~JsonObjectType.String
            : schema.Type;

    private static string Words(JsonObjectType type)
    {
        (JsonObjectType Type, string Words)[] all =
        [
            (JsonObjectType.String, "a string"),
            (JsonObjectType.Integer, "a whole number"),
            (JsonObjectType.Number, "a number"),
            (JsonObjectType.Boolean, "true or false"),
            (JsonObjectType.Array, "a list"),
            (JsonObjectType.Object, "a mapping"),
        ];
        if (type.HasFlag(JsonObjectType.Number))
            type &= ~JsonObjectType.Integer;
        return Enumerate([.. all.Where(known => type.HasFlag(known.Type)).Select(known => known.Words)], "or");
    }

    private static string Abbreviate(string text) => text.ReplaceLineEndings(" ").Truncate(60);
}
