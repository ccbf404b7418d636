namespace FedActors.Data.Tables.Columns;

/// <summary>What the settings, the run and the database state about a column. A statement overrides every guess.</summary>
internal sealed record ColumnRole
{
    public StoredType Stored { get; private init; }

    public bool IsLabel { get; private init; }

    /// <summary>Whether the column is declared as a category, or is the class label.</summary>
    public bool IsCategory { get; private init; }

    /// <summary>Whether its values are levels as they are written, even "unknown" among numbers.</summary>
    public bool IsFactor { get; private init; }

    public bool IsNumber { get; private init; }

    /// <summary>Whether a formula names the column.</summary>
    public bool IsAnalysed { get; private init; }

    /// <summary>Whether the user asked for the column, so that it is never skipped as an identifier.</summary>
    public bool IsNamed { get; private init; }

    /// <summary>The declared levels; empty if there are none.</summary>
    public IReadOnlyList<string> Levels { get; private init; } = [];

    /// <summary>Returns the role of each column, in file order.</summary>
    public static ColumnRole[] Of(IReadOnlyList<string> names, TableOptions options)
    {
        static HashSet<string> Keys(IEnumerable<string> listed) => [.. listed.Select(Wording.Key)];
        HashSet<string> categories = Keys(options.Categorical.Concat(options.Categories.Keys)), numbers = Keys(options.Numeric);
        HashSet<string> factors = Keys(options.Factors), analysed = Keys(options.Analysed), named = Keys(options.Named);
        var levels = options.Categories.ToLookup(each => Wording.Key(each.Key), each => each.Value);
        string? label = options.Label is null ? null : Wording.Key(options.Label);
        return [.. names.Select(Wording.Key).Select((key, place) =>
        {
            StoredType stored = options.StoredTypes?.ElementAtOrDefault(place) ?? StoredType.Other;
            bool isNumber = numbers.Contains(key) || (key == label && options.IsRegression);
            bool isDeclared = categories.Contains(key) || (stored == StoredType.Levels && !isNumber);
            return new ColumnRole
            {
                Stored = stored, IsLabel = key == label, IsNumber = isNumber, IsAnalysed = analysed.Contains(key),
                IsCategory = isDeclared || (key == label && !options.IsRegression),
                IsFactor = isDeclared || factors.Contains(key),
                IsNamed = isDeclared || key == label || named.Contains(key) || analysed.Contains(key) || factors.Contains(key),
                Levels = levels[key].FirstOrDefault() ?? [],
            };
        })];
    }
}
