namespace FedActors.Hocon.Syntax;

/// <summary>Splits text into tokens one at a time, so that a large file needs no token list.</summary>
internal sealed class Tokenizer(Source source)
{
    private static readonly SearchValues<char> Reserved = SearchValues.Create("$\"{}[]:=,+#`^?!@*&\\");

    private readonly string _text = source.Text;
    private int _at = source.Text.StartsWith('\uFEFF') ? 1 : 0;
    private int _line = 1;
    private int _lineStart;
    private bool _inSubstitution;

    public Token Next()
    {
        var spacing = ReadSpacing();
        SkipComment();
        var at = _at;
        return ReadToken(spacing) with { At = at };
    }

    private Token ReadToken(string spacing)
    {
        var origin = Here();
        if (_at == _text.Length)
            return new Token(TokenKind.End, "", spacing, origin);
        var c = _text[_at];
        if (PunctuationOf(c) is { } kind)
        {
            _at++;
            if (c == '\n')
                StartLine();
            return new Token(kind, NameOf(c), spacing, origin);
        }

        switch (c)
        {
            case '"':
                var text = StartsWith("\"\"\"") ? ReadTripleQuoted(origin) : ReadQuoted(origin);
                return new Token(TokenKind.Quoted, text, spacing, origin);
            case '$' when StartsWith("${"):
                return ReadSubstitution(spacing, origin);
            case '+' when StartsWith("+="):
                _at += 2;
                return new Token(TokenKind.Append, "+=", spacing, origin);
            case '\\':
                throw new HoconException(
                    origin, "", $"found a backslash outside quotes. {LikelyCause.PathAdvice("")}");
            case var _ when Reserved.Contains(c):
                throw new HoconException(
                    origin, "",
                    $"found the reserved character '{c}' outside quotes; put the whole text in double quotes if it is meant as text.");
            default:
                return new Token(TokenKind.Unquoted, ReadUnquoted(), spacing, origin);
        }
    }

    private static TokenKind? PunctuationOf(char c) => c switch
    {
        '\n' => TokenKind.Newline,
        '{' => TokenKind.ObjectOpen,
        '}' => TokenKind.ObjectClose,
        '[' => TokenKind.ArrayOpen,
        ']' => TokenKind.ArrayClose,
        ',' => TokenKind.Comma,
        ':' or '=' => TokenKind.Separator,
        _ => null,
    };

    /// <summary>Returns the character as a constant string, to avoid an allocation for every comma.</summary>
    private static string NameOf(char c) => c switch
    {
        '\n' => "\n",
        '{' => "{",
        '}' => "}",
        '[' => "[",
        ']' => "]",
        ',' => ",",
        ':' => ":",
        _ => "=",
    };

    private string ReadSpacing()
    {
        var start = _at;
        while (_at < _text.Length && IsSpacing(_text[_at]))
            _at++;
        return _at - start == 1 && _text[start] == ' ' ? " " : _text[start.._at];
    }

    /// <summary>
    /// Whether a character is white space as the HOCON specification defines it: a Unicode separator, the byte-order mark, or
    /// one of the control characters below. A newline does not count.
    /// </summary>
    private static bool IsSpacing(char c) => c switch
    {
        ' ' or '\t' or '\v' or '\f' or '\r' or '\uFEFF' or (>= '\x1c' and <= '\x1f') => true,
        < '\x80' => false,
        _ => char.GetUnicodeCategory(c)
            is UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator,
    };

    private void SkipComment()
    {
        if (!StartsWith("#") && !StartsWith("//"))
            return;
        var end = _text.IndexOf('\n', _at);
        _at = end < 0 ? _text.Length : end;
    }

    private string ReadUnquoted()
    {
        var start = _at;
        var numeric = _text[_at] is '-' or (>= '0' and <= '9');
        while (_at < _text.Length)
        {
            var c = _text[_at];
            // A plus sign is reserved, except in a number's exponent, as in 1e+5.
            var exponentSign = c == '+' && numeric && _at + 1 < _text.Length
                && _text[_at - 1] is 'e' or 'E' && char.IsAsciiDigit(_text[_at + 1]);
            if ((Reserved.Contains(c) && !exponentSign) || c == '\n' || IsSpacing(c) || (c == '/' && StartsWith("//")))
                break;
            numeric = numeric && (char.IsAsciiDigit(c) || c is '-' or '+' or '.' or 'e' or 'E');
            _at++;
        }

        return _text[start.._at];
    }

    private string ReadQuoted(HoconOrigin origin)
    {
        var text = new StringBuilder();
        var start = _at + 1;
        for (_at++; ; _at++)
        {
            if (_at == _text.Length || _text[_at] == '\n')
            {
                var escaped = _text.AsSpan(start, _at - start).TrimEnd().EndsWith("\\\"")
                    ? "the final \\\" is an escaped quote and does not close the string. If this is a path, write it with / "
                        + "instead of \\."
                    : "close it on the same line, or use triple quotes.";
                throw new HoconException(origin, "", $"found a quoted string without its closing quote; {escaped}");
            }

            var c = _text[_at];
            switch (c)
            {
                case '"':
                    var read = text.ToString();
                    if (LikelyCause.WindowsPath(_text[start.._at], read) is { } problem)
                        throw new HoconException(origin, "", problem);
                    _at++;
                    return read;
                case '\\':
                    text.Append(ReadEscape(start));
                    break;
                case < ' ' and not '\t':
                    throw new HoconException(
                        Here(), "", $"found the control character U+{(int)c:X4} in a quoted string; write it as \\u{(int)c:x4}.");
                default:
                    text.Append(c);
                    break;
            }
        }
    }

    private char ReadEscape(int textStart)
    {
        var origin = Here();
        _at++;
        var c = _at < _text.Length ? _text[_at] : '\0';
        switch (c)
        {
            case '"' or '\\' or '/': return c;
            case 'b': return '\b';
            case 'f': return '\f';
            case 'n': return '\n';
            case 'r': return '\r';
            case 't': return '\t';
            case 'u' when _at + 4 < _text.Length && _text.AsSpan(_at + 1, 4).ToString().All(char.IsAsciiHexDigit):
                _at += 4;
                return (char)int.Parse(_text.AsSpan(_at - 3, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            default:
                var length = _text.AsSpan(textStart).IndexOfAny('"', '\n');
                throw new HoconException(
                    origin, "",
                        "found an unknown escape sequence; the valid escapes are \\\" \\\\ \\/ \\b \\f \\n \\r \\t and \\u "
                        + "with four hexadecimal digits. "
                    + LikelyCause.PathAdvice(length < 0 ? "" : _text.Substring(textStart, length)));
        }
    }

    /// <summary>Reads a triple-quoted string. If more than three quotes end it, the extra ones are part of the string.</summary>
    private string ReadTripleQuoted(HoconOrigin origin)
    {
        var start = _at + 3;
        var end = _text.IndexOf("\"\"\"", start, StringComparison.Ordinal);
        if (end < 0)
            throw new HoconException(origin, "", "found \"\"\" without a closing \"\"\"; add it.");
        while (end + 3 < _text.Length && _text[end + 3] == '"')
            end++;
        for (; _at < end; _at++)
        {
            if (_text[_at] == '\n')
                StartLine(_at + 1);
        }

        _at = end + 3;
        return _text[start..end];
    }

    private Token ReadSubstitution(string spacing, HoconOrigin origin)
    {
        var start = _at;
        // Reject a nested substitution immediately, because many repetitions of ${ would otherwise overflow the stack.
        if (_inSubstitution)
        {
            throw new HoconException(
                origin, "", "found ${ inside a substitution; write a plain path there, such as ${network.port}.");
        }

        _inSubstitution = true;
        _at += 2;
        var optional = StartsWith("?");
        if (optional)
            _at++;
        var tokens = new List<Token>();
        while (true)
        {
            var token = Next();
            if (token.Kind == TokenKind.ObjectClose)
                break;
            if (!token.IsText)
            {
                throw new HoconException(
                    token.Origin, "", $"found {token.Shown} inside a substitution; write a path and a closing brace, such as ${{network.port}}.");
            }

            tokens.Add(token);
        }

        _inSubstitution = false;
        var path = KeyPathParser.FromTokens(tokens, origin);
        return new Token(TokenKind.Substitution, _text[start.._at], spacing, origin) { Path = path, Optional = optional };
    }

    private bool StartsWith(string expected) => _text.AsSpan(_at).StartsWith(expected);

    private void StartLine(int at = -1)
    {
        _line++;
        _lineStart = at < 0 ? _at : at;
    }

    private HoconOrigin Here() => source.HasLines ? new(source.Name, _line, _at - _lineStart + 1) : new(source.Name, 0, 0);
}

/// <summary>A token. White space is stored with the token that follows it, because a concatenation may need it.</summary>
internal readonly record struct Token(TokenKind Kind, string Text, string Spacing, HoconOrigin Origin)
{
    /// <summary>The token's offset in the source text.</summary>
    public int At { get; init; }

    /// <summary>The path inside <c>${...}</c>; null for every other kind.</summary>
    public KeyPath? Path { get; init; }

    /// <summary>Whether a substitution was written <c>${?...}</c>.</summary>
    public bool Optional { get; init; }

    public bool IsText => Kind is TokenKind.Unquoted or TokenKind.Quoted;

    public bool StartsValue =>
        Kind is TokenKind.Unquoted or TokenKind.Quoted or TokenKind.Substitution or TokenKind.ObjectOpen or TokenKind.ArrayOpen;

    /// <summary>The token as described in error messages.</summary>
    public string Shown => Kind switch
    {
        TokenKind.End => "the end of the text",
        TokenKind.Newline => "the end of the line",
        TokenKind.Quoted => $"the text \"{Excerpt.Of(Text, 40)}\"",
        TokenKind.Substitution => $"the substitution {Excerpt.Of(Text, 40)}",
        _ => $"'{Excerpt.Of(Text, 40)}'",
    };
}

internal enum TokenKind
{
    End,
    Newline,
    ObjectOpen,
    ObjectClose,
    ArrayOpen,
    ArrayClose,
    Comma,
    Separator,
    Append,
    Unquoted,
    Quoted,
    Substitution,
}
