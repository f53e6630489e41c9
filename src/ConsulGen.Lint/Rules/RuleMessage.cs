using System.Runtime.CompilerServices;
using ConsulGen.Core.Consul;

namespace ConsulGen.Lint;

/// <summary>
/// The message of a finding. During an upgrade, hosts with several releases can share a value. If their messages differ
/// only in the release, only one is reported. For this to work, the strings that <c>+</c> joins into a message must all
/// be interpolated ($"..."), or all be plain.
/// </summary>
[InterpolatedStringHandler]
public sealed class RuleMessage
{
    private readonly StringBuilder _text;
    private StringBuilder? _shared;

    public RuleMessage(int literalLength, int formattedCount) =>
        _text = new StringBuilder(literalLength + (formattedCount * 16));

    /// <summary>The message without releases.</summary>
    public string Shared => (_shared ?? _text).ToString();

    public static implicit operator RuleMessage(string text)
    {
        var message = new RuleMessage(text.Length, 0);
        message.AppendLiteral(text);
        return message;
    }

    public void AppendLiteral(string value)
    {
        _text.Append(value);
        _shared?.Append(value);
    }

    public void AppendFormatted(ConsulVersion value)
    {
        _shared ??= new StringBuilder().Append(_text);
        _text.Append(value.ToString());
    }

    public void AppendFormatted<T>(T value) =>
        AppendLiteral(
            value is IFormattable number ? number.ToString(null, CultureInfo.InvariantCulture) : value?.ToString() ?? ""
        );

    public override string ToString() => _text.ToString();
}
