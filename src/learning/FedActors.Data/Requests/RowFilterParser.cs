namespace FedActors.Data.Requests;

/// <summary>Parses a <see cref="RowFilter"/> by recursive descent.</summary>
/// <remarks>
/// <code>
/// filter    = all { "or" all }
/// all       = factor { "and" factor }
/// factor    = "not" factor | "(" filter ")" | condition
/// condition = word ( operator word | ["not"] "in" "(" word { "," word } ")" | ["not"] "between" word "and" word | "is" ["not"] "missing" )
/// </code>
/// </remarks>
internal sealed class RowFilterParser(string text)
{
    private const string Example = "age >= 18 and ward in (icu, surgery)";

    private static readonly string[] Reserved = ["and", "or", "not", "in", "between", "is", "null", "missing"];
    private static readonly string[] Operators = ["<=", ">=", "<>", "!=", "==", "=", "<", ">"];

    private int _at;

    /// <summary>Whether a name or value needs no quotes.</summary>
    public static bool IsBare(string word) => word.Length > 0 && word.All(IsOfWord) && !Reserved.Contains(word, StringComparer.OrdinalIgnoreCase);

    /// <exception cref="FormatException">The text is not a valid filter.</exception>
    public RowFilter Parse()
    {
        if (text.Length > RowFilter.LengthMax)
        {
            throw new FormatException($"found {text.Length} characters; a filter may have at most {RowFilter.LengthMax}.");
        }

        // Reject invisible characters, which would otherwise reach the sites' terminals and logs.
        _at = text.Select(ExpressionParser.IsHidden).ToList().IndexOf(true);
        if (_at >= 0)
        {
            throw new FormatException($"at character {_at + 1}: found the invisible character U+{(int)text[_at]:X4}; remove it.");
        }

        _at = 0;
        RowFilter filter = Any(depth: 0);
        return SkipSpaces() == text.Length ? filter : throw Error("\"and\", \"or\" or the end of the filter", text[_at] == ','
            ? "Write decimals with a point, and lists of values in the form: in (a, b)."
            : "Put a value with spaces or symbols in single quotes.");
    }

    private static bool IsOfWord(char letter) => char.IsLetterOrDigit(letter) || letter is '_' or '-' or '+' or '.' or ':' or '%' or '/'
        || char.GetUnicodeCategory(letter) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    private RowFilter Any(int depth)
    {
        List<RowFilter> parts = Separated("or", () => All(depth));
        return parts is [var only] ? only : new RowFilter.Or([.. parts.SelectMany(part => (part as RowFilter.Or)?.Parts ?? [part])]);
    }

    private RowFilter All(int depth)
    {
        List<RowFilter> parts = Separated("and", () => Factor(depth));
        return parts is [var only] ? only : new RowFilter.And([.. parts.SelectMany(part => (part as RowFilter.And)?.Parts ?? [part])]);
    }

    private RowFilter Factor(int depth)
    {
        if (depth > RowFilter.DepthMax)
        {
            throw new FormatException($"at character {_at + 1}: more than {RowFilter.DepthMax} levels of parentheses and \"not\"; simplify the filter.");
        }

        if (Take("not"))
        {
            return new RowFilter.Not(Factor(depth + 1));
        }

        if (!Take("("))
        {
            return Condition(Word("a column name",
                $"A filter looks like {Example}. Put a name with spaces or symbols in single quotes."));
        }

        RowFilter inner = Any(depth + 1);
        Require(")", "Close the parenthesis.");
        return inner;
    }

    private RowFilter Condition(string column)
    {
        if (Array.Find(Operators, Take) is { } sign)
        {
            sign = sign switch { "==" => "=", "<>" => "!=", _ => sign };
            return new RowFilter.Comparison(column, sign, sign is "=" or "!=" ? Value() : Bound());
        }

        bool isTest = Take("is"), isNegated = Take("not");
        RowFilter condition = isTest ? Missing(column) : Take("in") ? In(column) : Take("between") ? Between(column) : throw Error(
            "one of =, !=, <, <=, >, >=, \"in\", \"between\" or \"is missing\"",
                "Put a name with spaces or symbols in single quotes. Functions and patterns are not supported.");
        return isNegated ? new RowFilter.Not(condition) : condition;
    }

    private RowFilter.Missing Missing(string column) =>
        Take("missing") || Take("null") ? new(column) : throw Error("\"missing\"", "Use = or != to compare with a value.");

    private RowFilter.In In(string column)
    {
        Require("(", "Write a list of values in the form: in (a, b).");
        List<string> values = Separated(",", Value);
        Require(")", "Separate values with commas, and put a value with spaces or symbols in single quotes.");
        return new(column, values);
    }

    private RowFilter.Between Between(string column)
    {
        int start = SkipSpaces();
        string low = Bound();
        Require("and", "Write a range as: between 18 and 65.");
        string high = Bound();
        var (from, to) = (FilterValue.Ordered(low)!.Value, FilterValue.Ordered(high)!.Value);
        return from.Kind == to.Kind && from.Number <= to.Number ? new(column, low, high) : throw new FormatException(
            $"at character {start + 1}: the range from {low} to {high} is invalid; expected two numbers or two dates, the lower "
            + "one first.");
    }

    private string Value() => Word("a value", "To test for a missing value, write \"is missing\". If the value is a keyword, "
        + "put it in single quotes: 'or'.");

    private string Bound()
    {
        int start = SkipSpaces();
        string value = Value();
        if (FilterValue.Ordered(value) is not null)
        {
            return value;
        }

        _at = start;
        throw Error("a number such as 1.5 or a date such as 2024-02-01",
            "Text values cannot be ordered. To compare two columns, write I(a > b).");
    }

    private string Word(string wanted, string fix)
    {
        int start = SkipSpaces();
        string word = _at < text.Length && text[_at] is '\'' or '"' or '`' ? Quoted() : Bare();
        if (IsOfWord(text.ElementAtOrDefault(start)) ? IsBare(word) : !string.IsNullOrWhiteSpace(word))
        {
            return word;
        }

        _at = start;
        throw Error(wanted, fix);
    }

    private string Bare()
    {
        int start = _at;
        while (_at < text.Length && IsOfWord(text[_at]))
        {
            _at++;
        }

        return text[start.._at];
    }

    /// <summary>A doubled quote represents one quote character, as in SQL.</summary>
    private string Quoted()
    {
        int start = _at;
        char quote = text[start];
        do
        {
            _at = text.IndexOf(quote, _at + 1) + 1;
            if (_at == 0)
            {
                throw new FormatException($"at character {start + 1}: the quote {quote} is never closed; close it.");
            }
        }
        while (_at < text.Length && text[_at] == quote);
        return text[(start + 1)..(_at - 1)].Replace($"{quote}{quote}", $"{quote}", StringComparison.Ordinal).ReplaceLineEndings(" ").Trim();
    }

    private List<T> Separated<T>(string separator, Func<T> read)
    {
        List<T> items = [read()];
        while (Take(separator))
        {
            items.Add(read());
        }

        return items;
    }

    private bool Take(string token)
    {
        int end = SkipSpaces() + token.Length;
        bool isThere = text.AsSpan(_at).StartsWith(token, StringComparison.OrdinalIgnoreCase)
            && !(char.IsLetter(token[0]) && IsOfWord(text.ElementAtOrDefault(end)));
        _at = isThere ? end : _at;
        return isThere;
    }

    private void Require(string token, string fix)
    {
        if (!Take(token))
        {
            throw Error($"\"{token}\"", fix);
        }
    }

    private int SkipSpaces() => _at = text.Length - text.AsSpan(_at).TrimStart().Length;

    private FormatException Error(string wanted, string fix)
    {
        string found = SkipSpaces() == text.Length ? "the end" : $"\"{Quote.Shorten(text[_at..].ReplaceLineEndings(" "))}\"";
        return new FormatException($"at character {_at + 1}: found {found}; expected {wanted}. {fix}");
    }
}
