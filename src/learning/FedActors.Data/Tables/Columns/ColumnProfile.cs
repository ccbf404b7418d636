namespace FedActors.Data.Tables.Columns;

/// <param name="Name">The trimmed name from the file, or <c>c1</c>, <c>c2</c> and so on if the file has no header.</param>
/// <param name="Kind">The kind of values, determined from all rows.</param>
internal sealed record ColumnProfile(string Name, ColumnKind Kind)
{
    /// <summary>The unit written after each number, such as °C; null for none.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether the numbers are percentages, which are read as fractions: 12 % is 0.12.</summary>
    public bool IsPercent { get; init; }

    /// <summary>The number of rows that have a value in this column.</summary>
    public required long Present { get; init; }

    public required long Missing { get; init; }

    /// <summary>The mean of a numeric or date column; 0 for categories.</summary>
    public double Mean { get; init; }

    /// <summary>The sum of squared deviations from the mean.</summary>
    public double Squares { get; init; }

    /// <summary>
    /// Evenly spaced quantiles from the minimum to the maximum. There are 101 quantiles, or fewer if the column has fewer
    /// values.
    /// </summary>
    public IReadOnlyList<double> Quantiles { get; init; } = [];

    /// <summary>The column's numbers in ascending order. For a long column, this is a uniform sample.</summary>
    internal IReadOnlyList<float> Sample { get; init; } = [];

    /// <summary>
    /// The levels of a category with their counts, in ordinal order. Each level is given in its most frequent spelling.
    /// The list is empty if there are more than <see cref="FrequentLevels.CountMax"/>.
    /// </summary>
    public IReadOnlyList<CategoryCount> Categories { get; init; } = [];

    /// <summary>
    /// The counted levels of a possible feature that has too many for <see cref="Categories"/>; otherwise null. The rarest levels
    /// of a very long list are not counted.
    /// </summary>
    public IReadOnlyList<CategoryCount>? LongList { get; init; }

    /// <summary>The levels of a feature, however many they are.</summary>
    public IReadOnlyList<CategoryCount> Levels => LongList ?? Categories;

    /// <summary>Whether an empty cell means "no", as in a column of tick marks.</summary>
    public bool IsTicked { get; init; }

    /// <summary>
    /// The fill value for missing cells: the most frequent level, or "no" in a column of tick marks. Null if there are no
    /// levels.
    /// </summary>
    public string? UsualCategory => IsTicked
        ? Categories.First(category => Wording.YesOrNo(category.Value) == false).Value
        : Levels.MaxBy(category => category.Count)?.Value;

    /// <summary>
    /// The reason why the column is not used as a feature, as a clause such as "every value is different"; null if the column
    /// is usable.
    /// </summary>
    public string? PassedOver { get; init; }

    /// <summary>Whether the column is skipped until a setting says what it is; see <see cref="PersonCodes"/>.</summary>
    public bool MayHoldCodes { get; init; }

    /// <summary>Whether the column is skipped for a reason that often holds for categories too.</summary>
    public bool MayBeCategories { get; init; }

    /// <summary>Null if every value may leave the site. A column of numbers has one in case a run uses them as levels.</summary>
    public ListGuard? Guard { get; init; }

    /// <summary>What suggests that the column identifies the rows' subject.</summary>
    public SubjectSign Subject { get; init; }

    /// <summary>Whether the column holds personal identifiers, many of which occur in several rows.</summary>
    public bool RepeatsPersons { get; init; }

    /// <summary>
    /// A description of the ambiguity that prevents reading the column, or null if there is none. It names the affected cell
    /// and the setting that resolves the ambiguity ("line 3: ..."), and becomes the error message if the column is used.
    /// </summary>
    public string? Doubt { get; init; }

    /// <summary>
    /// Returns a copy of the profile in which 12 % is read as 12 instead of 0.12, for runs in which other sites omit the
    /// percent sign.
    /// </summary>
    internal ColumnProfile WithoutPercent() => this with
    {
        IsPercent = false, Mean = 100 * Mean, Squares = 10_000 * Squares,
        Quantiles = [.. Quantiles.Select(value => 100 * value)], Sample = [.. Sample.Select(value => 100 * value)],
    };

    /// <summary>A description of the ambiguity that arises if the column is read as numbers; null if there is none.</summary>
    internal string? NumberDoubt { get; init; }

    internal string? DateDoubt { get; init; }

    /// <summary>The mean of the cells that are numbers, regardless of the column's kind; null if there are none.</summary>
    internal double? NumbersMean { get; init; }

    /// <summary>The mean of the cells that are dates, in days since 1970; null if there are none.</summary>
    internal double? DatesMean { get; init; }

    /// <summary>Which question <see cref="Doubt"/> asks.</summary>
    public DoubtCause DoubtCause { get; init; }

    /// <summary>Whether every cell can be read, and <see cref="Doubt"/> asks only what some of them mean.</summary>
    public bool HasOpenMeaning => DoubtCause is DoubtCause.MissingCode or DoubtCause.NoneOrZero;

    /// <summary>The words or codes among numbers or dates, if they are so few that they may stand for missing values.</summary>
    public IReadOnlyList<string> StrayWords { get; init; } = [];

    /// <summary>Null if the column's kind is stated or stored, or if no other fits.</summary>
    public KindChoice? Choice { get; init; }

    /// <summary>Whether every level can be parsed as a number, so that the column may be a measurement.</summary>
    public bool HasNumbersOnly
    {
        get
        {
            NumberSigns signs = NumberSigns.None;
            return Categories.All(category => NumberText.TryRead(category.Value, '.', out _, ref signs));
        }
    }

    /// <summary>Whether the column has at most one distinct value at this site, and so carries no information.</summary>
    public bool IsConstant => Present == 0 || (Kind is ColumnKind.Number or ColumnKind.Date ? Squares == 0 : Categories.Count == 1);

    /// <summary>Returns the profile without the levels that may not leave the site.</summary>
    public ColumnProfile KeepPermitted() => Guard is not { } guard ? this : this with
    {
        Categories = [.. Categories.Where(level => guard.Permits(level.Value))],
        LongList = LongList?.Where(level => guard.Permits(level.Value)).ToArray(),
    };

    /// <summary>Says what the site must do about <see cref="Doubt"/>. It quotes no cell, so it may leave the site.</summary>
    public string AdviseOnDoubt() => DoubtCause switch
    {
        DoubtCause.DateOrder => "its dates may begin with the day or with the month, so the site must set data.csv.dates",
        DoubtCause.DecimalMark => "its decimal separator is unclear, so the site must set data.csv.decimal",
        DoubtCause.OtherCells => "some cells are of another kind, so the site must correct them or list them in data.csv.missing",
        DoubtCause.MissingCode => "some numbers look like codes for a missing value, so the site must list them in "
            + "data.csv.missing, or the column in data.csv.confirmed-values",
        DoubtCause.NoneOrZero =>
            "a word may mean 0 or a missing value, so the site must list it in data.csv.spellings or data.csv.missing",
        _ => "the site must correct its export or its data.csv settings",
    };

    /// <summary>Whether the column has the unit's measure with another numeral, such as 万元 for 元.</summary>
    public bool DiffersFrom(string? unit) =>
        unit is not null && Unit is not null && Unit != unit && UnitText.RemoveNumeral(Unit) == UnitText.RemoveNumeral(unit);

    /// <summary>Whether reading the column as this kind would change nothing. Null stands for any kind.</summary>
    public bool Has(ColumnType? kind) => kind switch
    {
        null => true,
        ColumnType.Number => Kind == ColumnKind.Number,
        ColumnType.Date => Kind == ColumnKind.Date,
        ColumnType.YesNo when Kind == ColumnKind.Number => Quantiles is [] or [.., <= 1],
        _ => Kind is ColumnKind.Category or ColumnKind.YesNo,
    };
}

/// <summary>The signs of a subject, from the weakest to the strongest.</summary>
internal enum SubjectSign
{
    None,

    /// <summary>The heading names a stay or the like, or the rows of each value agree in an age.</summary>
    Likely,

    /// <summary>The heading names a patient, a customer or the like.</summary>
    Named,
}

internal enum DoubtCause
{
    /// <summary>There is no doubt, or only a correction of the file can resolve it.</summary>
    None,

    /// <summary>Some cells are not of the column's kind.</summary>
    OtherCells,
    DateOrder,
    DecimalMark,

    /// <summary>Numbers such as -999 may stand for missing values.</summary>
    MissingCode,

    /// <summary>A word such as "none" may mean 0.</summary>
    NoneOrZero,
}
