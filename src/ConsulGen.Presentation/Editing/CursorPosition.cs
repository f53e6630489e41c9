namespace ConsulGen.Presentation;

/// <summary>
/// The cursor's position in an inventory: the keys above it, and the word under it. It is found by the indentation and
/// brackets before it, because a half-typed file is no valid YAML.
/// </summary>
/// <param name="Path">Keys from the top, with <see cref="Item"/> for list items. For a value, it ends with the value's
/// key.</param>
/// <param name="IsKey">Whether the word is a key, or can become one.</param>
/// <param name="Word">The word with its quotes. Empty if there is none.</param>
public sealed record CursorPosition(ImmutableArray<string> Path, bool IsKey, SourceSpan Word)
{
    /// <summary>A list item in a path.</summary>
    public const string Item = "[]";

    /// <summary>The word without quotes.</summary>
    public string Name => Word.Text.Trim('"', '\'');

    /// <summary>The path, including the word if it is a key.</summary>
    public ImmutableArray<string> FullPath => IsKey && Word.Length > 0 ? Path.Add(Name) : Path;

    /// <summary>Null within a multi-line string or a comment.</summary>
    /// <param name="line">Starts at 1.</param>
    /// <param name="column">Starts at 1. Can be after the last character.</param>
    public static CursorPosition? At(SourceText source, int line, int column) =>
        new Reader(source, line, Math.Clamp(column - 1, 0, source.Line(line).Length)).Read();

    /// <summary>Reads the lines up to the cursor and keeps track of open blocks and brackets.</summary>
    private sealed class Reader(SourceText source, int cursorLine, int cursor)
    {
        /// <summary>Open blocks, with their keys and columns, and open brackets.</summary>
        private readonly List<(int Column, string? Key, char Bracket)> _open = [];

        /// <summary>
        /// The column of a multi-line string. Lines with more indentation belong to it. -1 outside such a string.
        /// </summary>
        private int _textBelow = -1;
        private int _line;
        private string _text = "";
        private CursorPosition? _found;

        private bool IsInBrackets => _open is [.., { Bracket: not '\0' }];

        private bool IsCursorLine => _line == cursorLine;

        public CursorPosition? Read()
        {
            for (_line = 1; _line <= cursorLine && _line <= source.LineCount; _line++)
            {
                _text = source.Line(_line);
                var start = _text.Length - _text.AsSpan().TrimStart(' ').Length;
                var isEmpty = start == _text.Length;
                if (_textBelow >= 0 && (start > _textBelow || isEmpty))
                {
                    if (IsCursorLine && (!isEmpty || cursor > _textBelow))
                        return null;
                    continue;
                }

                _textBelow = -1;
                // An unclosed bracket ends at a line that isn't indented more than the bracket's block.
                if (IsInBrackets && !isEmpty && _text[start] is not ('}' or ']') && start <= BlockColumn())
                    _open.RemoveAll(o => o.Bracket != '\0');
                if (IsInBrackets)
                    ReadInBrackets(start);
                else if (!isEmpty && _text[start] != '#')
                    ReadBlock(start);
                else if (IsCursorLine && isEmpty)
                    Close(cursor, isItem: false);
                if (IsCursorLine)
                    return _found ?? (IsInComment() ? null : new CursorPosition(Keys(), !IsValue(), Empty()));
            }

            return null;
        }

        private int BlockColumn() =>
            _open.FindLastIndex(o => o.Bracket == '\0') is >= 0 and var last ? _open[last].Column : -1;

        private void ReadBlock(int at)
        {
            var start = at;
            while (at < _text.Length && _text[at] == '-' && (at + 1 == _text.Length || _text[at + 1] == ' '))
            {
                Close(at, isItem: true);
                _open.Add((at, Item, '\0'));
                at = Skip(at + 1);
            }

            if (at == _text.Length)
                return;
            if (_text[at] is '{' or '[')
            {
                ReadInBrackets(at);
                return;
            }

            Close(at, isItem: false);
            var end = EndOfWord(at, inBrackets: false);
            if (!IsColon(end))
            {
                // After a dash, the word can become a key or a value.
                Find(at, end, isKey: at == start);
                return;
            }

            Find(at, end, isKey: true);
            _open.Add((at, Unquoted(at, end), '\0'));
            ReadValue(Skip(end + 1), at);
        }

        private void ReadValue(int at, int column)
        {
            if (at == _text.Length || _text[at] == '#')
                return;
            if (_text[at] is '|' or '>')
                _textBelow = column;
            else if (_text[at] is '{' or '[')
                ReadInBrackets(at);
            else
                Find(at, EndOfWord(at, inBrackets: false), isKey: false);
        }

        private void ReadInBrackets(int at)
        {
            for (at = Skip(at); at < _text.Length && !(IsCursorLine && at > cursor); at = Skip(at))
            {
                switch (_text[at])
                {
                    case '{' or '[':
                        if (IsCursorLine && at >= cursor)
                            return;
                        _open.Add((0, _text[at] == '[' ? Item : null, _text[at]));
                        at++;
                        break;
                    case '}' or ']':
                        if (IsCursorLine && at >= cursor)
                            return;
                        _open.RemoveAt(_open.Count - 1);
                        if (!IsInBrackets)
                            return;
                        at++;
                        break;
                    case ',':
                        if (IsCursorLine && at >= cursor)
                            return;
                        if (_open[^1].Bracket == '{')
                            _open[^1] = (0, null, '{');
                        at++;
                        break;
                    case '#' when at == 0 || _text[at - 1] == ' ':
                        return;
                    case ':':
                        at++;
                        break;
                    default:
                        var end = EndOfWord(at, inBrackets: true);
                        var isKey = _open[^1] is { Bracket: '{', Key: null };
                        Find(at, end, isKey);
                        if (isKey && IsColon(end))
                            _open[^1] = (0, Unquoted(at, end), '{');
                        at = Math.Max(end, at + 1);
                        break;
                }
            }
        }

        /// <summary>
        /// Closes blocks that end before this column. List items can have the same indentation as their key.
        /// </summary>
        private void Close(int column, bool isItem)
        {
            while (
                _open is [.., var last]
                && (last.Column > column || (last.Column == column && (!isItem || last.Key == Item)))
            )
                _open.RemoveAt(_open.Count - 1);
        }

        private void Find(int start, int end, bool isKey)
        {
            if (IsCursorLine && start <= cursor && cursor <= end)
                _found ??= new CursorPosition(Keys(), isKey, new SourceSpan(source, _line, start + 1, end - start));
        }

        private int EndOfWord(int at, bool inBrackets)
        {
            if (_text[at] is ('"' or '\'') and var quote)
            {
                for (var i = at + 1; i < _text.Length; i++)
                    if (_text[i] == '\\' && quote == '"')
                        i++;
                    else if (_text[i] == quote)
                        return i + 1;
                return _text.Length;
            }

            var end = at;
            while (
                end < _text.Length
                && !IsColon(end)
                && !(_text[end] == '#' && end > at && _text[end - 1] == ' ')
                && !(
                    inBrackets
                    && (_text[end] is ',' or ']' or '[' or '{' || (_text[end] == '}' && !IsPlaceholder(at, end)))
                )
            )
                end += StartsPlaceholder(end) ? 2 : 1;
            end = Math.Min(end, _text.Length);
            while (end > at && _text[end - 1] == ' ')
                end--;
            return end;
        }

        private bool StartsPlaceholder(int at) => _text.AsSpan(at).StartsWith("${");

        /// <summary>Whether the bracket closes a <c>${…}</c> in the word.</summary>
        private bool IsPlaceholder(int start, int at) =>
            _text.AsSpan(start, at - start).LastIndexOf("${") > _text.AsSpan(start, at - start).LastIndexOf('}');

        private bool IsColon(int at) =>
            at < _text.Length && _text[at] == ':' && (at + 1 == _text.Length || _text[at + 1] is ' ' or '\t');

        private int Skip(int at)
        {
            while (at < _text.Length && _text[at] is ' ' or '\t')
                at++;
            return Math.Min(at, _text.Length);
        }

        private string Unquoted(int start, int end) => _text[start..end].Trim('"', '\'');

        private ImmutableArray<string> Keys() => [.. _open.Select(o => o.Key).OfType<string>()];

        private SourceSpan Empty() => new(source, _line, cursor + 1, 0);

        /// <summary>Whether the cursor is after a colon on this line, or in a list.</summary>
        private bool IsValue()
        {
            if (IsInBrackets)
                return _open[^1].Key is not null;
            var before = _text.AsSpan(0, Math.Min(cursor, _text.Length)).TrimEnd();
            return before.EndsWith(":") || before.TrimStart() is "-";
        }

        private bool IsInComment()
        {
            var before = _text.AsSpan(0, Math.Min(cursor, _text.Length));
            return before.TrimStart() is ['#', ..] || before.IndexOf(" #") >= 0;
        }
    }
}
