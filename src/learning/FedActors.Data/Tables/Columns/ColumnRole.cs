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

    /// <summary>Whether the owner of the rows has declared the column, so that all its values may leave the site.</summary>
    public bool IsAllowed { get; private init; }

    /// <summary>The kind in the table of columns; null if it has none, or if a setting or the run states one.</summary>
    public ColumnType? Kind { get; private init; }

    /// <inheritdoc cref="ColumnEntry.Unit"/>
    public string? Unit { get; private init; }

    /// <inheritdoc cref="ColumnEntry.Objection"/>
    public string? Objection { get; private init; }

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
            ColumnEntry? entry = options.Columns.Find(names[place]);
            bool hasKind = isDeclared || isNumber || key == label || factors.Contains(key);
            bool isAllowed = isDeclared || entry is { Stated: ColumnUse.Feature, Kind: not ColumnType.Text };
            bool isNamed = isAllowed || key == label || named.Contains(key) || analysed.Contains(key) || factors.Contains(key);
            return new ColumnRole
            {
                Stored = stored, IsLabel = key == label, IsNumber = isNumber, IsAnalysed = analysed.Contains(key),
                IsCategory = isDeclared || (key == label && !options.IsRegression),
                IsFactor = isDeclared || factors.Contains(key), IsAllowed = isAllowed,
                IsNamed = isNamed, Kind = hasKind ? null : entry?.Kind, Objection = isNamed || isNumber ? null : entry?.Objection,
                Levels = levels[key].FirstOrDefault() ?? [], Unit = entry?.Unit,
            };
        })];
    }
}
