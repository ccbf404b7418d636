namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Guesses from a column's levels whether they stand for people. A guess only withholds a column. What a site may disclose of
/// the others is decided by <see cref="LongLists"/>. Decision 84 has the reasons.
/// </summary>
internal static class PersonCodes
{
    /// <summary>The <see cref="LevelSpread.Unevenness"/> of a list in which a few values have most rows.</summary>
    public const double SteepUnevenness = 4;

    /// <summary>The least unevenness of most lists of codes.</summary>
    public const double CodeUnevenness = 2.5;

    /// <summary>The same for words.</summary>
    public const double WordUnevenness = 2;

    // Values that are less uneven than this have similar numbers of rows.
    private const double EvenMax = 1.3;

    private static readonly Suspicion SameAge = new("rows with the same value have the same age or date", IsWeak: true);

    public static ValueShape FindShape(IEnumerable<CategoryCount> levels) => ValueShapes.Find(
        [.. levels.OrderByDescending(level => level.Count).Take(FrequentLevels.CountMax).Select(level => level.Value)]);

    /// <summary>Returns why a site takes the levels for people, or null.</summary>
    /// <param name="haveAges">See <see cref="PersonTraits"/>. It is called only if it can matter.</param>
    public static Suspicion? SuspectAtSite(ValueShape shape, IReadOnlyList<CategoryCount> levels, Func<bool> haveAges) =>
        SuspectSpelling(shape, levels) ?? (LongLists.IsLong(ListValues(levels)) && haveAges() ? SameAge : null);

    /// <summary>
    /// Returns why a run in one process skips the levels, or null. Its author holds the rows and needs no allowance, so a
    /// list with similar numbers of rows for each value is skipped instead.
    /// </summary>
    /// <inheritdoc cref="SuspectAtSite"/>
    public static Suspicion? SuspectInOneProcess(ValueShape shape, IReadOnlyList<CategoryCount> levels, Func<bool> haveAges)
    {
        if (SuspectSpelling(shape, levels) is { } spelling)
        {
            return spelling;
        }

        LevelSpread spread = LevelSpread.Measure(levels);
        bool areCodes = AreCodes(shape, spread);
        bool areMany = areCodes ? levels.Count > LongLists.CodesMax : levels.Count > LongLists.WordsMax && spread.IsScattered;
        if (!areMany || shape is ValueShape.Band or ValueShape.Term || spread.IsConcentrated(SteepUnevenness))
        {
            return null;
        }

        if (haveAges())
        {
            return SameAge;
        }

        double usual = shape switch
        {
            ValueShape.Han => EvenMax,
            _ when areCodes => CodeUnevenness,
            _ => WordUnevenness,
        };
        return spread.IsConcentrated(usual) ? null : new("its rows are spread evenly over many values", IsWeak: true);
    }

    private static string[] ListValues(IReadOnlyList<CategoryCount> levels) => [.. levels.Select(level => level.Value)];

    private static Suspicion? SuspectSpelling(ValueShape shape, IReadOnlyList<CategoryCount> levels) => shape switch
    {
        ValueShape.Serial => new("its values are serial numbers"),
        ValueShape.Hash => new("its values look like hashes or random keys"),
        ValueShape.Name => new("its values look like names"),
        ValueShape.Address => new("its values look like addresses"),
        ValueShape.Opaque => new("its values look like pseudonyms", IsWeak: true),
        ValueShape.Code or ValueShape.Title when MayBeRoster(levels) =>
            new("its values could be names or addresses", IsWeak: true),
        _ => null,
    };

    private static bool MayBeRoster(IReadOnlyList<CategoryCount> levels) => levels.Count > LongLists.CodesMax
        && LevelSpread.Measure(levels).Unevenness < EvenMax && PersonalNames.MayBePhrases(levels);

    /// <summary>Titles may be long names if their rows are even. Otherwise they are ordinary words.</summary>
    private static bool AreCodes(ValueShape shape, LevelSpread spread) =>
        shape == ValueShape.Code || (shape == ValueShape.Title && spread.Unevenness < EvenMax);
}
