using System.Security.Cryptography;

namespace ConsulGen.Core.Text;

/// <summary>
/// The bytes of a file: UTF-8 without byte order mark. Files with the same content for all hosts share one object,
/// which is encoded and hashed once.
/// </summary>
public sealed class Content : IEquatable<Content>
{
    private readonly ReadOnlyMemory<byte> _bytes;
    private string? _hash;

    public Content(ReadOnlyMemory<byte> bytes) => _bytes = bytes;

    public Content(string text) => _bytes = Encoding.UTF8.GetBytes(text);

    public Content(StringBuilder text)
        : this(text.ToString()) { }

    public ReadOnlySpan<byte> Bytes => _bytes.Span;

    public string Text => Encoding.UTF8.GetString(Bytes);

    /// <summary>The SHA-256 in lower-case hex.</summary>
    public static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <inheritdoc cref="HashOf"/>
    public string Hash => _hash ??= HashOf(Bytes);

    public bool Equals(Content? other) =>
        other is not null && (ReferenceEquals(this, other) || Bytes.SequenceEqual(other.Bytes));

    public override bool Equals(object? obj) => Equals(obj as Content);

    public override int GetHashCode() => _bytes.Length;
}
