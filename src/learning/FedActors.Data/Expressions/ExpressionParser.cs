namespace FedActors.Data.Expressions;

/// <summary>
/// Parses text into a syntax tree, with R's operator precedence. It does not check which features are supported.
/// </summary>
internal sealed class ExpressionParser
{
    public const int LengthMax = 4000, NodesMax = 1000;
    private const int NestingMax = 30, NotPrecedence = 3, ComparisonPrecedence = 4, UnaryPrecedence = 8;

    // An operator is listed before any shorter operator that is a prefix of it, so that the longest match is found first.
    private static readonly (string Text, int Precedence)[] Operators =
    [
        ("~", 1), ("||", 2), ("|", 2), ("&&", 3), ("&", 3), ("==", 4), ("!=", 4), ("<=", 4), (">=", 4), ("<", 4), (">", 4),
        ("+", 5), ("-", 5), ("**", 9), ("*", 6), ("/", 6), ("%in%", 7), ("%%", 7), ("::", 10), (":", 8), ("^", 9), ("$", 10),
    ];

    private readonly string _text;
    private int _at, _nesting, _nodes;

    private ExpressionParser(string text) => _text = text;

    private char Next => _at < _text.Length ? _text[_at] : '\0';

    public static Expression Parse(string text)
    {
        if (text.Length > LengthMax)
        {
            throw new ExpressionException(
                LengthMax + 1, $"the text is longer than {LengthMax} characters. In a formula, a dot (.) stands for all other "
                    + "columns.");
        }

        // Invisible characters would otherwise reach the sites' terminals and logs.
        if (text.Select(IsHidden).ToList().IndexOf(true) is >= 0 and var hidden)
        {
            throw new ExpressionException(hidden + 1, $"found the invisible character U+{(int)text[hidden]:X4}; remove it.");
        }

        var parser = new ExpressionParser(text);
        Expression tree = parser.Binary(0);
        return parser._at == text.Length ? tree : throw parser.Unexpected("an operator or the end",
            parser.Next == ')' ? " This closing parenthesis has no matching opening parenthesis."
                : parser.Next == ',' ? " Write decimals with a point, and join terms with +."
                : " Join terms with +; put a name with spaces in `backquotes`.");
    }

    public static bool IsNamePart(char c) =>
        char.IsLetterOrDigit(c) || c is '.' or '_' || char.GetUnicodeCategory(c) is UnicodeCategory.NonSpacingMark;

    public static bool IsHidden(char letter) =>
        (char.IsControl(letter) && letter is not ('\t' or '\r' or '\n'))
            || char.GetUnicodeCategory(letter) == UnicodeCategory.Format;

    /// <summary>
    /// These names are constants only where a constant is usual, because NA is also the name of a sodium column.
    /// </summary>
    private Expression AsConstant(Expression node) => node switch
    {
        { Kind: NodeKind.Column, Text: "TRUE" or "FALSE" or "NA" or "Inf" } when _text[node.Position - 1] != '`' =>
            node with { Kind = NodeKind.Constant },
        { Kind: NodeKind.Operator, Text: "-", Parts: [var negated] } => node with { Parts = [AsConstant(negated)] },
        _ => node,
    };

    private Expression Binary(int precedenceAbove)
    {
        if (++_nesting > NestingMax || ++_nodes > NodesMax)
        {
            throw new ExpressionException(
                _at + 1, $"the expression has more than {NestingMax} nesting levels or {NodesMax} parts. "
                + "Simplify it.");
        }

        Expression left = Operand();
        while (PeekOperator() is (string text, int precedence) && precedence > precedenceAbove)
        {
            int position = _at + 1;
            _at += text.Length;
            if (left.IsComparison && precedence == ComparisonPrecedence)
            {
                throw new ExpressionException(position, "comparisons cannot be chained. Write a range as x > 40 & x < 65.");
            }

            bool isPower = text is "^" or "**";
            Expression right = Binary(isPower ? precedence - 1 : precedence);
            left = new(NodeKind.Operator, isPower ? "^" : text, position, left, text is "==" or "!=" ? AsConstant(right) : right);
        }

        _nesting--;
        return left;
    }

    private (string? Text, int Precedence) PeekOperator()
    {
        SkipSpaces();
        return Operators.FirstOrDefault(each => _text.AsSpan(_at).StartsWith(each.Text, StringComparison.Ordinal));
    }

    private Expression Operand()
    {
        SkipSpaces();
        (char first, int position) = (Next, _at + 1);
        if (first is '-' or '+' or '!' or '(')
        {
            _at++;
            return first == '(' ? Close(new(NodeKind.Parentheses, "(", position, Binary(0)))
                : new(NodeKind.Operator, $"{first}", position, Binary(first == '!' ? NotPrecedence : UnaryPrecedence));
        }

        return first is '`' or '"' or '\'' ? Quoted()
            : char.IsAsciiDigit(first) || (_text.AsSpan(_at) is ['.', >= '0' and <= '9', ..]) ? Number()
            : IsNamePart(first) ? NameOrCall()
            : throw Unexpected("a column", first == '~' ? " Write the outcome before ~." : "");
    }

    private Expression Quoted()
    {
        int start = _at, end = _text.IndexOf(Next, _at + 1);
        string inner = end > start + 1 ? _text[(start + 1)..end]
            : throw new ExpressionException(start + 1, $"the string that starts with {Next} is empty or has no closing quote.");
        _at = end + 1;
        return inner.Contains('\\') ? throw new ExpressionException(start + 1, "escapes with \\ are not supported in quoted "
            + "strings.")
            : new(_text[start] == '`' ? NodeKind.Column : NodeKind.Text, inner, start + 1);
    }

    private Expression Number()
    {
        int start = _at;
        while (IsNamePart(Next) || (Next is '+' or '-' && _text[_at - 1] is 'e' or 'E'))
        {
            _at++;
        }

        string text = _text[start.._at];
        return double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            && double.IsFinite(number)
            ? new(NodeKind.Number, text, start + 1)
            : throw new ExpressionException(
                start + 1, $"{text} is not a number. If it is a column, write `{text}` in backquotes.");
    }

    private Expression NameOrCall()
    {
        int start = _at;
        string name = Name();
        if (!Take('('))
        {
            return new(name == "." ? NodeKind.Dot : NodeKind.Column, name, start + 1);
        }

        List<Expression> arguments = [];
        do
        {
            Expression argument = Argument();
            arguments.Add(name == "c" || (name is "ifelse" or "cut" && arguments.Count > 0) ? AsConstant(argument) : argument);
        }
        while (Take(','));
        return Close(new(NodeKind.Call, name, start + 1, arguments));
    }

    private Expression Argument()
    {
        SkipSpaces();
        int start = _at;
        if (Name() is { Length: > 0 } name && Take('=') && Next != '=')
        {
            return Binary(0) with { ArgumentName = name };
        }

        _at = start;
        return Binary(0);
    }

    private string Name()
    {
        int start = _at;
        while (IsNamePart(Next))
        {
            _at++;
        }

        return _text[start.._at];
    }

    private Expression Close(Expression node) =>
        Take(')') ? node : throw Unexpected(")", $" The parenthesis at character {node.Position} is not closed.");

    private bool Take(char expected)
    {
        SkipSpaces();
        bool isThere = Next == expected;
        _at += isThere ? 1 : 0;
        return isThere;
    }

    private void SkipSpaces()
    {
        while (char.IsWhiteSpace(Next))
        {
            _at++;
        }
    }

    private ExpressionException Unexpected(string expected, string fix) => new ExpressionException(
        _at + 1, $"expected {expected}, found {(_at < _text.Length ? $"\"{Next}\"" : "the end")}.{NotationAdvice() ?? fix}");

    /// <summary>Recognises the notation of SQL and of simple filters.</summary>
    private string? NotationAdvice() => string.Concat(_text.Skip(_at).TakeWhile(IsNamePart)).ToLowerInvariant() switch
    {
        "and" or "or" or "not" or "between" => " In an expression, write & for \"and\", | for \"or\" and ! for \"not\".",
        "in" => " In an expression, write x %in% c(1, 2).",
        "is" => " In an expression, write is.na(x).",
        _ => Next == '=' ? " To compare, write ==." : null,
    };
}
