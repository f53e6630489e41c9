namespace ConsulGen.Core.Formats;

/// <summary>
/// An nginx configuration, or a block in it, as a list of directives. It keeps comments and white space, so
/// <see cref="ToString"/> differs from the parsed text only in the directives that were replaced.
/// </summary>
/// <remarks>It splits words like <c>ngx_conf_read_token</c> in <c>src/core/ngx_conf_file.c</c> of nginx 1.22.</remarks>
public sealed class NginxBlock
{
    private const int MaxDepth = 32;

    private readonly List<Item> _items = [];

    /// <summary>The white space before the closing brace, or at the end of the file.</summary>
    private string _end = "";

    public IEnumerable<NginxDirective> Directives => _items.Select(item => item.Directive).OfType<NginxDirective>();

    /// <exception cref="FormatException">A directive, a block or a quote isn't closed. It names the line.</exception>
    public static NginxBlock Parse(string text) => new Parser(text).ReadBlock(depth: 0);

    /// <summary>Each use of a directive directly in this block.</summary>
    public IEnumerable<NginxDirective> Find(string name) => Directives.Where(directive => directive.Name == name);

    /// <summary>Replaces each use of a directive, at the place of the first one or at the end of the block.</summary>
    /// <param name="arguments">The arguments of each new directive, in nginx's syntax.</param>
    public void Replace(string name, IEnumerable<string> arguments)
    {
        var space = _items.FindLast(item => item.Directive is not null)?.Space ?? "\n  ";
        // Repeat the indentation of the other directives, but not a blank line before one of them.
        space = space[Math.Max(0, space.LastIndexOf('\n'))..];
        var replacements = arguments.Select(text => Item.Create(space, name, text)).ToList();
        var position = _items.FindIndex(item => item.Directive?.Name == name);
        _items.RemoveAll(item => item.Directive?.Name == name);
        _items.InsertRange(position >= 0 ? position : _items.Count, replacements);
    }

    /// <summary>Gives one of the block's <see cref="Directives"/> other arguments, in nginx's syntax.</summary>
    public void SetArguments(NginxDirective directive, string arguments)
    {
        var position = _items.FindIndex(item => ReferenceEquals(item.Directive, directive));
        _items[position] = Item.Create(_items[position].Space, directive.Name, arguments);
    }

    public override string ToString()
    {
        var text = new StringBuilder();
        var isInComment = false;
        foreach (var item in _items)
        {
            AppendSpace(item.Space);
            text.Append(item.Written);
            if (item.Directive?.Block is { } block)
                text.Append(block).Append('}');
            isInComment = item.Directive is null;
        }

        AppendSpace(_end);
        return text.ToString();

        // If the directive after a comment was removed, the next one must not become a part of that comment.
        void AppendSpace(string space) =>
            text.Append(isInComment && !space.Contains('\n', StringComparison.Ordinal) ? "\n" : "").Append(space);
    }

    /// <summary>A directive or a comment.</summary>
    /// <param name="Space">The white space before it.</param>
    /// <param name="Written">Its text, up to the semicolon or the opening brace.</param>
    /// <param name="Directive">Null for a comment.</param>
    private sealed record Item(string Space, string Written, NginxDirective? Directive)
    {
        public static Item Create(string space, string name, string arguments) =>
            Parse($"{name} {arguments}".TrimEnd() + ";")._items.Single() with { Space = space };
    }

    private sealed class Parser(string text)
    {
        private int _position;

        private bool IsAtEnd => _position >= text.Length;

        /// <summary>Reads up to the end of the text, or with a depth above 0 up to the closing brace.</summary>
        public NginxBlock ReadBlock(int depth)
        {
            var start = _position;
            if (depth > MaxDepth)
                throw CreateError(start, $"is nested in more than {MaxDepth} blocks");
            var block = new NginxBlock();
            var space = ReadSpace();
            while (!IsAtEnd && text[_position] != '}')
            {
                var isComment = text[_position] == '#';
                block._items.Add(isComment ? new Item(space, ReadComment(), null) : ReadDirective(space, depth));
                space = ReadSpace();
            }

            block._end = space;
            if (IsAtEnd && depth > 0)
                throw CreateError(start, "opens a block that has no `}`");
            if (!IsAtEnd && depth == 0)
                throw CreateError(_position, "has a `}` that closes no block");
            _position++;
            return block;
        }

        private Item ReadDirective(string space, int depth)
        {
            var start = _position;
            var words = new List<string>();
            while (!IsAtEnd && text[_position] is not (';' or '{' or '}'))
            {
                if (text[_position] == '#')
                    ReadComment();
                else
                    words.Add(ReadWord());
                ReadSpace();
            }

            if (IsAtEnd || text[_position] == '}')
                throw CreateError(start, "has a directive without `;` at its end");
            if (words.Count == 0)
                throw CreateError(start, $"has `{text[_position]}` without a directive");
            var opensBlock = text[_position++] == '{';
            var written = text[start.._position];
            var directive = new NginxDirective(words[0], [.. words.Skip(1)], opensBlock ? ReadBlock(depth + 1) : null);
            return new Item(space, written, directive);
        }

        /// <summary>A word with its quotes. The brace of <c>${name}</c> opens no block.</summary>
        private string ReadWord()
        {
            var start = _position;
            var quote = text[start] is '"' or '\'' ? text[_position++] : '\0';
            while (!IsAtEnd && (quote == '\0' ? !EndsWord() : text[_position] != quote))
                _position += text[_position] == '\\' ? 2 : 1;
            if (quote != '\0' && IsAtEnd)
                throw CreateError(start, "has a quote that isn't closed");
            _position = quote == '\0' ? Math.Min(_position, text.Length) : _position + 1;
            return text[start.._position];

            bool EndsWord() =>
                text[_position] switch
                {
                    '{' => text[_position - 1] != '$',
                    var other => other == ';' || IsSpace(other),
                };
        }

        private string ReadComment() => ReadWhile(character => character != '\n');

        private string ReadSpace() => ReadWhile(IsSpace);

        private string ReadWhile(Func<char, bool> belongs)
        {
            var start = _position;
            while (!IsAtEnd && belongs(text[_position]))
                _position++;
            return text[start.._position];
        }

        private static bool IsSpace(char character) => character is ' ' or '\t' or '\r' or '\n';

        private FormatException CreateError(int position, string problem) =>
            new($"Line {text.AsSpan(0, position).Count('\n') + 1} of the result {problem}.");
    }
}

/// <summary>A directive in an <see cref="NginxBlock"/>.</summary>
/// <param name="Arguments">The words after the name, with their quotes.</param>
/// <param name="Block">Null if the directive ends with a semicolon.</param>
public sealed record NginxDirective(string Name, ImmutableArray<string> Arguments, NginxBlock? Block);
