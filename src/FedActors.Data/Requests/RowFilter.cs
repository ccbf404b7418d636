using System.Diagnostics.CodeAnalysis;

namespace FedActors.Data.Requests;

/// <summary>A condition on rows, such as <c>age >= 18 and ward in (icu, surgery)</c>. <see cref="RowFilterParser"/> has the grammar.</summary>
internal abstract record RowFilter
{
    public const int LengthMax = 4000, DepthMax = 20;

    /// <summary>The distinct columns that the filter names, in order of appearance.</summary>
    public IReadOnlyList<string> Columns => [.. Conditions().Select(condition => condition.Column).DistinctBy(Wording.Key)];

    /// <exception cref="FormatException">The text is not a valid filter. The message gives the position and the fix.</exception>
    public static RowFilter Parse(string text) => new RowFilterParser(text).Parse();

    public static bool TryParse(string text, [NotNullWhen(true)] out RowFilter? filter, [NotNullWhen(false)] out string? problem)
    {
        try
        {
            (filter, problem) = (Parse(text), null);
            return true;
        }
        catch (FormatException error)
        {
            (filter, problem) = (null, error.Message);
            return false;
        }
    }

    /// <summary>Returns the canonical text of the filter, which parses back to the same filter.</summary>
    public sealed override string ToString() => this switch
    {
        Or any => string.Join(" or ", any.Parts),
        And all => string.Join(" and ", all.Parts.Select(part => part is Or ? $"({part})" : $"{part}")),
        Not { Part: In list } => $"{Word(list.Column)} not in ({Words(list.Values)})",
        Not { Part: Between range } => $"{Word(range.Column)} not between {Word(range.Low)} and {Word(range.High)}",
        Not { Part: Missing missing } => $"{Word(missing.Column)} is not missing",
        Not negated => negated.Part is And or Or ? $"not ({negated.Part})" : $"not {negated.Part}",
        Comparison comparison => $"{Word(comparison.Column)} {comparison.Operator} {Word(comparison.Value)}",
        In list => $"{Word(list.Column)} in ({Words(list.Values)})",
        Between range => $"{Word(range.Column)} between {Word(range.Low)} and {Word(range.High)}",
        _ => $"{Word(((Missing)this).Column)} is missing",
    };

    private static string Words(IEnumerable<string> values) => string.Join(", ", values.Select(Word));

    private static string Word(string text) =>
        RowFilterParser.IsBare(text) ? text : $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private IEnumerable<Condition> Conditions() => this switch
    {
        Or any => any.Parts.SelectMany(part => part.Conditions()),
        And all => all.Parts.SelectMany(part => part.Conditions()),
        Not negated => negated.Part.Conditions(),
        _ => [(Condition)this],
    };

    internal sealed record Or(IReadOnlyList<RowFilter> Parts) : RowFilter;

    internal sealed record And(IReadOnlyList<RowFilter> Parts) : RowFilter;

    internal sealed record Not(RowFilter Part) : RowFilter;

    /// <summary>A test of one column.</summary>
    internal abstract record Condition(string Column) : RowFilter;

    /// <param name="Operator">One of =, !=, &lt;, &lt;=, &gt; and &gt;=.</param>
    internal sealed record Comparison(string Column, string Operator, string Value) : Condition(Column);

    internal sealed record In(string Column, IReadOnlyList<string> Values) : Condition(Column);

    /// <summary>A range condition that includes both bounds.</summary>
    internal sealed record Between(string Column, string Low, string High) : Condition(Column);

    internal sealed record Missing(string Column) : Condition(Column);
}
