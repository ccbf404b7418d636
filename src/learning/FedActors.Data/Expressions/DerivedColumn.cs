namespace FedActors.Data.Expressions;

/// <summary>An entry of <c>data.derive</c>.</summary>
/// <param name="Expression">The definition in terms of the table's own columns.</param>
internal sealed record DerivedColumn(string Name, Expression Expression)
{
    private const int CountMax = 100, ComponentsMax = 300, DepthMax = 10;

    /// <summary>
    /// Parses definitions, which may use each other in any order. Within its own definition, a name means the table's column.
    /// </summary>
    /// <exception cref="FormatException">A definition is invalid. The message names it.</exception>
    public static DerivedColumn[] Parse(IReadOnlyDictionary<string, string>? definitions)
    {
        string[] names = [.. (definitions?.Keys ?? []).Order(StringComparer.Ordinal)];
        var known = new Dictionary<string, Expression>();
        return names.Length > CountMax || names.DistinctBy(Wording.Key).Count() < names.Length
            || names.Any(name => string.IsNullOrWhiteSpace(name) || name.Any(ExpressionParser.IsHidden))
            ? throw new FormatException($"expected at most {CountMax} columns with different, visible names.")
            : WithinLimits([.. names.Select(name => new DerivedColumn(name, Resolve(name, 0)))]);

        Expression Resolve(string name, int depth)
        {
            try
            {
                Expression whole = known.GetValueOrDefault(name)
                    ?? ExpressionParser.Parse(definitions![name] ?? "").Replacing(column =>
                    Array.Find(names, other => other != name && Wording.Key(other) == Wording.Key(column.Text)) is not { } used
                        ? column
                    : depth < DepthMax ? Grammar.Enclosed(Resolve(used, depth + 1))
                    : throw column.Fault($"{used} depends on itself, or on a chain of more than {DepthMax} derived columns."));
                return known[name] = !whole.Descendants.Skip(ExpressionParser.NodesMax).Any() ? Grammar.Validate(whole)
                    : throw whole.Fault($"with the columns that it uses, it has more than {ExpressionParser.NodesMax} parts.");
            }
            catch (ExpressionException error)
            {
                throw new FormatException($"{name}: {error.Message}");
            }
        }
    }

    /// <summary>Returns the levels of each column that is a call of <c>cut</c>, in the order of its breaks.</summary>
    public static Dictionary<string, IReadOnlyList<string>> IntervalsOf(IReadOnlyDictionary<string, string> definitions) =>
        Parse(definitions).Where(column => column.Expression.IsCall("cut"))
            .ToDictionary(column => column.Name, column => new Intervals(column.Expression).Levels);

    /// <summary>Formats definitions for a sentence.</summary>
    public static string Describe(IReadOnlyDictionary<string, string> definitions) =>
        string.Join("; ", definitions.Select(each => $"{each.Key} = {each.Value}"));

    /// <summary>Sites check all pairs of components, so their number bounds the cost of a run.</summary>
    private static DerivedColumn[] WithinLimits(DerivedColumn[] columns) =>
        columns.SelectMany(column => Grammar.Components(column.Expression)).DistinctBy(part => $"{part}").Count() <= ComponentsMax
            ? columns : throw new FormatException(
                $"together, the columns have more than {ComponentsMax} conditions, inputs and nonlinear parts.");
}
