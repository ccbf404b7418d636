namespace FedActors.Analyses.Formulas;

/// <summary>
/// Parses a formula into a syntax tree, with R's operator precedence. It does not check which features are supported.
/// </summary>
internal sealed class FormulaParser
{
    public const int LengthMax = 4000;
    private const int NestingMax = 30, NodesMax = 1000, UnaryPrecedence = 7;

    // An operator is listed before any shorter operator that is a prefix of it, so that the longest match is found first.
    private static readonly (string Text, int Precedence)[] Operators =
    [
        ("~", 1), ("||", 2), ("|", 2), ("&&", 2), ("&", 2), ("==", 3), ("!=", 3), ("<=", 3), (">=", 3), ("<", 3), (">", 3),
        ("+", 4), ("-", 4), ("**", 8), ("*", 5), ("/", 5), ("%in%", 6), ("%%", 6), ("::", 9), (":", 7), ("^", 8), ("$", 9),
    ];

    private readonly string _text;
    private int _at, _nesting, _nodes;

    private FormulaParser(string text) => _text = text;

    private char Next => _at < _text.Length ? _text[_at] : '\0';

    public static FormulaNode Parse(string text)
    {
        if (text.Length > LengthMax)
        {
            throw FormulaNode.ErrorAt(
                LengthMax + 1, $"the formula is longer than {LengthMax} characters. Use a dot (.) to stand for all other "
                    + "columns.");
        }

        var parser = new FormulaParser(text);
        FormulaNode tree = parser.Expression(0);
        return parser._at == text.Length ? tree : throw parser.Unexpected("an operator or the end",
            parser.Next == ')' ? " This closing parenthesis has no matching opening parenthesis."
                : " Join terms with +; put a name with spaces in `backquotes`.");
    }

    public static bool IsNamePart(char c) =>
        char.IsLetterOrDigit(c) || c is '.' or '_' || char.GetUnicodeCategory(c) is UnicodeCategory.NonSpacingMark;

    private FormulaNode Expression(int precedenceAbove)
    {
        if (++_nesting > NestingMax || ++_nodes > NodesMax)
        {
            throw FormulaNode.ErrorAt(_at + 1, $"the formula has more than {NestingMax} nesting levels or {NodesMax} parts. "
                + "Simplify it.");
        }

        FormulaNode left = Operand();
        while (PeekOperator() is (string text, int precedence) && precedence > precedenceAbove)
        {
            int position = _at + 1;
            _at += text.Length;
            bool isPower = text is "^" or "**";
            FormulaNode right = Expression(isPower ? precedence - 1 : precedence);
            left = new(NodeKind.Operator, isPower ? "^" : text, position, left, right);
        }

        _nesting--;
        return left;
    }

    private (string? Text, int Precedence) PeekOperator()
    {
        SkipSpaces();
        return Operators.FirstOrDefault(each => _text.AsSpan(_at).StartsWith(each.Text, StringComparison.Ordinal));
    }

    private FormulaNode Operand()
    {
        SkipSpaces();
        (char first, int position) = (Next, _at + 1);
        if (first is '-' or '+' or '(')
        {
            _at++;
            return first == '(' ? Close(new(NodeKind.Parentheses, "(", position, Expression(0)))
                : new(NodeKind.Operator, $"{first}", position, Expression(UnaryPrecedence));
        }

        return first is '`' or '"' or '\'' ? Quoted()
            : char.IsAsciiDigit(first) || (_text.AsSpan(_at) is ['.', >= '0' and <= '9', ..]) ? Number()
            : IsNamePart(first) ? NameOrCall()
            : throw Unexpected("a column", first == '~' ? " Write the outcome before ~." : "");
    }

    private FormulaNode Quoted()
    {
        int start = _at, end = _text.IndexOf(Next, _at + 1);
        string inner = end > start + 1 ? _text[(start + 1)..end]
            : throw FormulaNode.ErrorAt(start + 1, $"the string that starts with {Next} is empty or has no closing quote.");
        _at = end + 1;
        return inner.Contains('\\') ? throw FormulaNode.ErrorAt(start + 1, "escapes with \\ are not supported in quoted "
            + "strings.")
            : new(_text[start] == '`' ? NodeKind.Column : NodeKind.Text, inner, start + 1);
    }

    private FormulaNode Number()
    {
        int start = _at;
        while (IsNamePart(Next) || (Next is '+' or '-' && _text[_at - 1] is 'e' or 'E'))
        {
            _at++;
        }

        string text = _text[start.._at];
        return double.TryParse(text, NumberStyles.Float, provider: null, out double number) && double.IsFinite(number)
            ? new(NodeKind.Number, text, start + 1)
            : throw FormulaNode.ErrorAt(start + 1, $"{text} is not a number. If it is a column, write `{text}` in backquotes.");
    }

    private FormulaNode NameOrCall()
    {
        int start = _at;
        string name = Name();
        if (!Take('('))
        {
            return new(name == "." ? NodeKind.Dot : NodeKind.Column, name, start + 1);
        }

        List<FormulaNode> arguments = [];
        do
        {
            arguments.Add(Argument());
        }
        while (Take(','));
        return Close(new(NodeKind.Call, name, start + 1, arguments));
    }

    private FormulaNode Argument()
    {
        SkipSpaces();
        int start = _at;
        if (Name() is { Length: > 0 } name && Take('=') && Next != '=')
        {
            return Expression(0) with { ArgumentName = name };
        }

        _at = start;
        return Expression(0);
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

    private FormulaNode Close(FormulaNode node) =>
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

    private AnalysisException Unexpected(string expected, string fix) => FormulaNode.ErrorAt(
        _at + 1, $"expected {expected}, found {(_at < _text.Length ? $"\"{Next}\"" : "the end of the formula")}.{fix}");
}
