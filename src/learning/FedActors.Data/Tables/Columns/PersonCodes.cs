namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides from a column's levels whether they may stand for people. How the values are written sets how much evidence clears
/// them. Decision 84 has the reasons for the limits.
/// </summary>
internal static class PersonCodes
{
    /// <summary>The <see cref="LevelSpread.Unevenness"/> that clears codes at a site. People rarely reach it.</summary>
    public const double CodeUnevenness = 4;

    /// <summary>The same for words, which are seldom pseudonyms.</summary>
    public const double WordUnevenness = 2;

    /// <summary>The same for codes whose rows share no age, and for values that other sites have as often.</summary>
    public const double SupportedUnevenness = 2.5;

    // Words that are less uneven than this may be people with similar numbers of rows.
    private const double EvenMax = 1.3;

    // The share of all rows whose value must occur at another site.
    private const double RecurrenceMin = 0.8;

    /// <summary>The suspicion of <see cref="AreOfSingleSites"/>.</summary>
    public static Suspicion OfSingleSites { get; } = new("the sites share hardly any of its values");

    public static ValueShape FindShape(IEnumerable<CategoryCount> levels) => ValueShapes.Find(
        [.. levels.OrderByDescending(level => level.Count).Take(FrequentLevels.CountMax).Select(level => level.Value)]);

    /// <summary>Returns null if the site's own rows show that the levels are categories.</summary>
    /// <param name="haveAges">See <see cref="PersonTraits"/>. It is called only if it can matter.</param>
    public static Suspicion? Suspect(ValueShape shape, IReadOnlyList<CategoryCount> levels, Func<bool> haveAges)
    {
        LevelSpread spread = LevelSpread.Measure(levels);
        return Resolve(shape, spread.Unevenness) switch
        {
            ValueShape.Serial => new("its values are serial numbers"),
            ValueShape.Hash => new("its values look like hashes or random keys"),
            ValueShape.Name => new("its values look like names"),
            ValueShape.Address => new("its values look like addresses"),
            ValueShape.Opaque => new("its values look like pseudonyms", Clearance.SameFrequencies),
            ValueShape.Band or ValueShape.Term => null,
            ValueShape.Code when levels.Count <= ValueShapes.CodesMax => null,
            ValueShape.Word when levels.Count <= ValueShapes.WordsMax || !spread.IsScattered => null,
            _ when spread.IsConcentrated(CodeUnevenness) => null,
            _ when haveAges() => new("rows with the same value have the same age or date", Clearance.SameFrequencies),
            ValueShape.Word when spread.IsConcentrated(WordUnevenness) => null,
            ValueShape.Code when spread.IsConcentrated(SupportedUnevenness) => null,
            _ when shape == ValueShape.Han && spread.IsConcentrated(EvenMax) => null,
            ValueShape.Code when spread.Unevenness < EvenMax && PersonalNames.MayBePhrases(levels) =>
                new("its values could be names or addresses", Clearance.SameFrequencies),
            _ => new("its rows are spread evenly over many values", Clearance.Recurrence),
        };
    }

    /// <summary>Whether the sites' files together show that a column holds categories, although some sites doubt it.</summary>
    /// <param name="sites">The column at each site that has levels in it.</param>
    public static bool AreClearedTogether(IReadOnlyList<ColumnProfile> sites)
    {
        Clearance? needed = sites.Where(site => site.PassedOver is not null).Max(site => (Clearance?)site.Clearance);
        long rows = sites.Sum(site => site.Present);
        bool haveRepeats = rows >= 2 * sites.Sum(site => site.Levels.Count);
        if (needed is null or Clearance.Declaration || sites.Count < 2 || !haveRepeats)
        {
            return false;
        }

        ILookup<string, long> counts = sites.SelectMany(site => site.Levels)
            .ToLookup(level => CategoryKey.Of(level.Value), level => level.Count);
        long CountShared(ColumnProfile site) =>
            site.Levels.Where(level => counts[CategoryKey.Of(level.Value)].Count() > 1).Sum(level => level.Count);
        bool recursEverywhere = sites.All(site => site.PassedOver is null || 3 * CountShared(site) >= site.Present);
        if (recursEverywhere && HaveSameFrequencies(sites, counts))
        {
            return true;
        }

        bool recurs = recursEverywhere && sites.Sum(CountShared) >= RecurrenceMin * rows;
        return needed == Clearance.Recurrence && (recurs || 2 * sites.Where(IsSureOfWords).Sum(site => site.Present) >= rows);
    }

    /// <summary>Whether there are many values with even rows, and nine in ten occur at only one site, as people do.</summary>
    public static bool AreOfSingleSites(IReadOnlyList<IReadOnlyList<CategoryCount>> sites)
    {
        int[] holders =
            [.. sites.SelectMany(levels => levels).CountBy(level => CategoryKey.Of(level.Value)).Select(key => key.Value)];
        if (holders.Length <= ValueShapes.WordsMax || 10 * holders.Count(count => count == 1) < 9 * holders.Length)
        {
            return false;
        }

        double[] unevenness = [.. sites.Where(levels => 2 * levels.Count > ValueShapes.CodesMax)
            .Select(levels => LevelSpread.Measure(levels).Unevenness)];
        ValueShape shape = FindShape(sites.SelectMany(levels => levels));
        return unevenness.Length > 1 && shape != ValueShape.Han && Resolve(shape, unevenness.Average()) switch
        {
            ValueShape.Band or ValueShape.Term => false,
            ValueShape.Word => unevenness.Average() < EvenMax,
            ValueShape.Code => unevenness.Average() < CodeUnevenness,
            _ => true,
        };
    }

    /// <summary>Titles may be long names if their rows are even. Otherwise they are ordinary words.</summary>
    private static ValueShape Resolve(ValueShape shape, double unevenness) => shape switch
    {
        ValueShape.Title when unevenness < EvenMax => ValueShape.Code,
        ValueShape.Title or ValueShape.Han => ValueShape.Word,
        _ => shape,
    };

    /// <summary>Each site may have places of its own. The larger sites then have enough rows to show what they are.</summary>
    private static bool IsSureOfWords(ColumnProfile site) => site is { PassedOver: null, Levels.Count: > ValueShapes.WordsMax }
        && LevelSpread.Measure(site.Levels).IsConcentrated(WordUnevenness);

    /// <summary>
    /// Compares the chance that two rows match across sites with that within a site, as the Morisita-Horn index does. Shared
    /// patients recur too, but one with many rows at one site has no more than others at the next.
    /// </summary>
    private static bool HaveSameFrequencies(IReadOnlyList<ColumnProfile> sites, ILookup<string, long> counts)
    {
        string placeholder = counts.MaxBy(same => same.Sum())!.Key;
        long[][] values = [.. counts.Where(same => same.Key != placeholder).Select(same => same.ToArray())];
        long[] rows = [.. sites.Select(
            site => site.Levels.Where(level => CategoryKey.Of(level.Value) != placeholder).Sum(level => level.Count))];
        static double CountWithin(long[] sizes) => sizes.Sum(size => size * (size - 1.0));
        static double CountAcross(long[] sizes) => CountWithin([sizes.Sum()]) - CountWithin(sizes);
        double within = values.Sum(CountWithin) / CountWithin(rows), across = values.Sum(CountAcross) / CountAcross(rows);
        return across * values.Length >= SupportedUnevenness && 2 * across >= within;
    }
}
