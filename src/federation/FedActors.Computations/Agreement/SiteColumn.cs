using FedActors.Analyses.Pooling;

namespace FedActors.Computations.Agreement;

/// <summary>A site's description of one column.</summary>
/// <param name="Name">The column's name in the site's file.</param>
/// <param name="Kind">
/// The kind of values in the column. A column without values is described as a category without levels, which is compatible
/// with any kind.
/// </param>
internal sealed record SiteColumn(string Name, ColumnKind Kind)
{
    /// <summary>The levels of a category; null for numbers and dates.</summary>
    public IReadOnlyList<string>? Words { get; init; }

    /// <summary>Whether the column also has levels that are too rare at this site to disclose.</summary>
    public bool HasOther { get; init; }

    /// <summary>Whether <see cref="Words"/> are only the frequent levels of a long list.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLongList { get; init; }

    /// <summary>Whether the site withholds frequent values of a list, because nobody there has allowed the column.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsAllowance { get; init; }

    /// <summary>Whether those values belong to a short list, and stay only because no other site is known to have them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOwnValues { get; init; }

    /// <summary>Whether the site skips the column only because it cannot read it. That matters if the run would use it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnreadable { get; init; }

    /// <summary>Whether the site withholds levels that a study lacks; see <see cref="SiteTable.WithholdsNewWords"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNewWords { get; init; }

    /// <summary>Whether those levels are probably other spellings of the study's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SeemsMisspelt { get; init; }

    /// <summary>
    /// For a numeric column, the base-2 logarithm of the root mean square, rounded up. It is used to scale the values so that
    /// sums stay precise.
    /// </summary>
    public int Magnitude { get; init; }

    /// <summary>The unit written after each number, such as °C; null if there is no unit.</summary>
    public string? Unit { get; init; }

    /// <summary>
    /// Whether the numbers are percentages. They are read as fractions unless other sites omit the percent sign.
    /// </summary>
    public bool IsPercent { get; init; }

    /// <summary>Whether all numbers are 0 or 1, which another site may write as "no" and "yes".</summary>
    public bool IsBinary { get; init; }

    /// <summary>Whether all rows have the same date, such as that of the export, and no setting asks for the column.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStamp { get; init; }

    /// <summary>Whether an empty cell means "no", as in a column of tick marks.</summary>
    public bool IsTicked { get; init; }

    /// <summary>
    /// The reason why the site would not use the column as a feature, such as every value being different; null if the column
    /// is usable.
    /// </summary>
    public string? PassedOver { get; init; }

    /// <summary>Whether the column holds free text, of which the description says nothing else.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsText { get; init; }

    /// <inheritdoc cref="ValueColumn.HasOffsets"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasOffsets { get; init; }

    /// <inheritdoc cref="ValueColumn.Calendar"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeKind? Calendar { get; init; }

    /// <inheritdoc cref="SuppliedColumn.Slot"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public VectorSlot? Slot { get; init; }

    /// <summary>Null if the site cannot be asked to read the column as another kind.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KindChoice? Choice { get; init; }

    /// <summary>Whether the description omits the column's contents, because too few rows have a value.</summary>
    [JsonIgnore]
    public bool IsEmpty => Words is { Count: 0 } && PassedOver is null && !NeedsAllowance;

    /// <summary>Describes a column, subject to the site's disclosure threshold.</summary>
    /// <param name="declared">
    /// The levels declared in the site's settings. They are not derived from rows, so they are disclosed even if they are rare.
    /// </param>
    public static SiteColumn Of(ColumnProfile column, int cellMin, IReadOnlyList<string>? declared = null)
    {
        if (column.Present < cellMin)
        {
            return new SiteColumn(column.Name, ColumnKind.Category) { Words = declared ?? [] };
        }

        string? reason = column.PassedOver;
        if (column.Kind is ColumnKind.Number or ColumnKind.Date)
        {
            return new SiteColumn(column.Name, column.Kind)
            {
                Magnitude = MagnitudeOf(column, cellMin), PassedOver = reason, Unit = column.Unit, IsPercent = column.IsPercent,
                IsBinary = Dominance.IsBinary(NumberDisclosure.Limit(column, column.Present, cellMin, isMasked: false)),
                Choice = reason is null ? column.Choice : null,
            };
        }

        IReadOnlyList<string> words = reason is null ? Named(column, cellMin, declared) : [];
        var named = new CategoryIndex(words);
        bool withholds = reason is null && FrequentLevels.ListWithheld(column, cellMin).Any();
        return new SiteColumn(column.Name, column.Kind)
        {
            Words = words, HasOther = reason is null && column.Levels.Any(category => named.Of(category.Value) < 0),
            IsTicked = column.IsTicked, PassedOver = reason, NeedsAllowance = withholds,
            IsLongList = withholds || (reason is null && column.LongList is not null),
            Choice = words is [] ? null : column.Choice,
        };
    }

    public bool MayBe(ColumnType kind) => Choice?.Kinds.Contains(kind) == true;

    /// <summary>Adds the column's slot. Its name can be a word of the rows, so it needs enough rows that stand out.</summary>
    /// <param name="rowsMin">The disclosure threshold in rows.</param>
    public SiteColumn WithSlot(VectorSlot? slot, ColumnProfile column, int rowsMin)
    {
        if (slot is null || Kind != ColumnKind.Number)
        {
            return this;
        }

        ColumnProfile disclosed = NumberDisclosure.Limit(column, column.Present, rowsMin, isMasked: false);
        bool varies = disclosed.Quantiles is [var least, .., var greatest] && least < greatest;
        return this with { Slot = varies ? slot : slot with { Name = null } };
    }

    /// <summary>Sets <see cref="IsStamp"/>. A few other or missing dates do not count, because they must not show.</summary>
    public SiteColumn MarkStamp(ColumnProfile column, TableOptions options, int rowsMin)
    {
        if (Kind != ColumnKind.Date || column.Missing >= rowsMin || ColumnRole.Of([Name], options)[0].IsNamed)
        {
            return this;
        }

        ColumnProfile disclosed = NumberDisclosure.Limit(column, column.Present, rowsMin, isMasked: false);

        // The mean of equal times of day can be rounded.
        return this with { IsStamp = disclosed.Squares < 1e-12 * disclosed.Present };
    }

    /// <summary>Returns why a column that is a stamp wherever it has values is no feature; null for another column.</summary>
    internal static string? DescribeStamp(IEnumerable<SiteColumn> found) =>
        found.Where(column => !column.IsEmpty).ToArray() is [_, ..] filled && Array.TrueForAll(filled, column => column.IsStamp)
            ? ColumnFindings.Stamp
            : null;

    /// <summary>Returns the levels or classes that a site may disclose. No value of a column leaves in another way.</summary>
    internal static IReadOnlyList<string> Named(ColumnProfile column, int cellMin, IReadOnlyList<string>? declared) =>
        [.. FrequentLevels.Choose(column.KeepPermitted(), cellMin).Concat(declared ?? []).DistinctBy(CategoryKey.Of)];

    /// <summary>Applies <see cref="FrequentLevels"/> to a feature. Returns null unless its levels are a long list.</summary>
    /// <param name="levels">The levels of all sites.</param>
    /// <param name="found">Each site's description of the column.</param>
    internal static (string[] Levels, string Other)? Shorten(IReadOnlyList<string> levels, IReadOnlyList<SiteColumn> found) =>
        levels.Count > FrequentLevels.CountMax || found.Any(column => column.IsLongList)
            ? FrequentLevels.Merge(levels, found.Select(column => column.Words ?? []))
            : null;

    internal static int MagnitudeOf(ColumnProfile column, int cellMin)
    {
        ColumnProfile disclosed = NumberDisclosure.Limit(column, column.Present, cellMin, isMasked: false);
        double square = disclosed.Present == 0 ? 0 : (disclosed.Mean * disclosed.Mean) + (disclosed.Squares / disclosed.Present);
        return square > 0 ? (int)Math.Ceiling(Math.Log2(square) / 2) : 0;
    }
}
