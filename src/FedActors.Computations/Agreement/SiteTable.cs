namespace FedActors.Computations.Agreement;

/// <summary>What a site tells of its table before a run begins: names, kinds, words and orders of magnitude, but no row and no sum.</summary>
/// <param name="Label">The column that it has to predict, as its file calls it.</param>
/// <param name="Columns">The other columns in the order of its file.</param>
internal sealed record SiteTable(string Label, IReadOnlyList<SiteColumn> Columns)
{
    /// <summary>The classes that enough of its rows have, as they are spelled there; null where it predicts a number.</summary>
    public IReadOnlyList<string>? Classes { get; init; }

    /// <summary>Where a site has pictures and no columns: channels, height and width; null for a table.</summary>
    public IReadOnlyList<int>? Picture { get; init; }

    /// <summary>For a number to predict: as <see cref="SiteColumn.Magnitude"/>.</summary>
    public int Magnitude { get; init; }

    /// <summary>The least power of two that its rows do not exceed.</summary>
    public int RowsMagnitude { get; init; }

    /// <summary>What it takes for missing beside the usual words, as in <see cref="Schema.MissingWords"/>; null for nothing.</summary>
    public IReadOnlyList<string>? MissingWords { get; init; }

    /// <summary>Whether it also gives sums over its rows: counts, means and squares.</summary>
    public bool GivesSums { get; init; } = true;

    /// <summary>Its disclosure threshold, which the seed applies to totals; null from nodes that have none.</summary>
    public int? CellMin { get; init; }

    /// <summary>Whether it has fewer rows than that, so that it says only what its columns are called and whether they hold numbers.</summary>
    public bool IsSmall { get; init; }

    /// <summary>The names in the run's <c>data.ignored</c> that are no column which the site offers; null for none.</summary>
    public IReadOnlyList<string>? Lacks { get; init; }

    /// <summary>From a region in a run of analyses: the tables of its sites, by their names; else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, SiteTable>? Parts { get; init; }

    /// <summary>What a site with pictures may say.</summary>
    /// <param name="pictures">How it would read them by itself.</param>
    /// <param name="counts">Its pictures of each class; null if the names of the classes do not come from its pictures.</param>
    public static SiteTable Of(Schema pictures, IReadOnlyList<long>? counts, int cellMin) => new(pictures.Label.Name, [])
    {
        Classes = [.. pictures.Label.Classes.Where((_, i) => counts is null || counts[i] >= cellMin)], Picture = pictures.Picture!.ToArray(),
        GivesSums = false, CellMin = cellMin,
    };

    /// <summary>What a site with a table may say. Columns that the site or the run excludes are not mentioned.</summary>
    /// <exception cref="MalformedInputException">It has no column to predict.</exception>
    public static SiteTable Of(TableProfile profile, TableOptions options, int cellMin)
    {
        ColumnProfile answer = SchemaFit.Require(profile, options.Label!);
        bool isSmall = profile.Rows < cellMin;
        SiteColumn Describe(ColumnProfile column) => isSmall && column is { Kind: ColumnKind.Number or ColumnKind.Date, Present: > 0 }
            ? new SiteColumn(column.Name, column.Kind) : SiteColumn.Of(column, cellMin, SchemaFit.ValuesOf(options, column.Name));
        return new SiteTable(answer.Name, [.. Offered(profile, options).Select(Describe)])
        {
            Classes = options.IsRegression ? null : SiteColumn.Named(answer, cellMin, SchemaFit.ValuesOf(options, answer.Name)),
            Magnitude = options.IsRegression ? SiteColumn.MagnitudeOf(answer, cellMin) : 0,
            MissingWords = profile.MissingWords.Count > 0 ? profile.MissingWords : null,
            RowsMagnitude = isSmall ? 0 : (int)Math.Ceiling(Math.Log2(profile.Rows)),
            GivesSums = !isSmall,
            CellMin = cellMin,
            IsSmall = isSmall,
        };
    }

    /// <summary>The columns that a run may use as features.</summary>
    public static IEnumerable<ColumnProfile> Offered(TableProfile profile, TableOptions options)
    {
        HashSet<string> excluded = [.. options.Ignored.Concat(options.Owners()).Append(options.Label!).Select(Wording.Key)];
        return profile.Columns.Where(column => !excluded.Contains(Wording.Key(column.Name)));
    }
}
