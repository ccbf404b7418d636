using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace FedActors.Data.Requests;

/// <summary>A condition on rows, such as <c>age >= 18 and ward in (icu, surgery)</c>. <see cref="RowFilterParser"/> has the grammar.</summary>
internal abstract partial record RowFilter
{
    public const int LengthMax = 4000, DepthMax = 20;

    /// <summary>The distinct columns that the filter names, in order of appearance.</summary>
    public IReadOnlyList<string> Columns => [.. ToExpression().Columns.Select(column => column.Text).DistinctBy(Wording.Key)];

    /// <exception cref="FormatException">The text is not a valid filter. The message gives the position and the fix.</exception>
    public static RowFilter Parse(string text)
    {
        try
        {
            return new RowFilterParser(text).Parse();
        }
        catch (FormatException) when (OperatorOfR().IsMatch(text) || Grammar.Functions.Any(name => text.Contains($"{name}(")))
        {
            return new Computed(Grammar.Validate(ExpressionParser.Parse(text)));
        }
    }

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
        Computed computed => $"{computed.Expression}",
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

    public Expression ToExpression() => this switch
    {
        Computed computed => computed.Expression,
        Or any => any.Parts.Select(part => part.ToExpression()).Aggregate((left, right) => Operation("|", left, right)),
        And all => all.Parts.Select(part => part.ToExpression()).Aggregate((left, right) => Operation("&", left, right)),
        Not negated => Operation("!", negated.Part.ToExpression()),
        Comparison test => Test(test.Column, test.Operator == "=" ? "==" : test.Operator, Quoted(test.Value)),
        In list => Test(list.Column, "in", new(NodeKind.Call, "c", 1, [.. list.Values.Select(Quoted)])),
        Between range =>
            Operation("&", Test(range.Column, ">=", Quoted(range.Low)), Test(range.Column, "<=", Quoted(range.High))),
        _ => new(NodeKind.Call, "is.na", 1, new Expression(NodeKind.Column, ((Missing)this).Column, 1)),
    };

    private static string Words(IEnumerable<string> values) => string.Join(", ", values.Select(Word));

    private static string Word(string text) =>
        RowFilterParser.IsBare(text) ? text : $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static Expression Operation(string name, params Expression[] parts) => new(NodeKind.Operator, name, 1, parts);

    private static Expression Test(string column, string sign, Expression value) =>
        Operation(sign, new(NodeKind.Column, column, 1), value);

    private static Expression Quoted(string value) => new(NodeKind.Text, value, 1);

    [GeneratedRegex(@"[&|^*]|!(?!=)|%in%|\s[-+/]\s")]
    private static partial Regex OperatorOfR();

    /// <summary>A filter in R's notation.</summary>
    internal sealed record Computed(Expression Expression) : RowFilter;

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
