namespace FedActors.Computations.Agreement;

/// <summary>Determines the levels of a categorical study column and their order, as R's <c>factor</c> does.</summary>
internal static class StudyLevels
{
    // The maximum number of levels to search for similar names. The search compares every pair, which would take minutes for a
    // column of identifiers.
    private const int ComparedMax = 50;

    // Two answers have three levels if a site spells one of them differently.
    private const int AnswersMax = 3;

    /// <param name="merged">The column after merging the sites' descriptions with the same rules as for a training run.</param>
    /// <param name="found">Each site's description of the column.</param>
    /// <exception cref="AgreementException">The configured reference is not one of the levels.</exception>
    public static IReadOnlyList<string> Of(
        StudyPlan plan, string name, SchemaColumn merged, (string Site, SiteColumn Column)[] found, ColumnNotes notes)
    {
        string[] words = [.. found.SelectMany(each => each.Column.Words ?? [])];
        IReadOnlyList<string> distinct = SchemaMerge.Distinct(words);

        // If one site has the values N, O and S, they are three distinct levels, although each letter abbreviates yes or no in
        // some language.
        bool isYesNo = merged.Kind == ColumnKind.YesNo
            && found.All(each => each.Column.IsEmpty || each.Column.Kind != ColumnKind.Category);
        if (isYesNo && distinct.Count > 2 && distinct.Any(word => Wording.Key(word) is [not ('y' or 'n' or '0' or '1')]))
        {
            notes.Add(ColumnTopic.Assumed, name,
                $": the sites' values {Quote.List(distinct)} are read as {Quote.List(merged.Categories)}");
        }

        // A trained model learns the same from an empty cell, whether it means no or is missing.
        string[] ticked = [.. found.Where(each => each.Column.IsTicked).Select(each => each.Site)];
        if (ticked.Length > 0 && !plan.TrainsModel)
        {
            notes.Add(ColumnTopic.Assumed, name,
                $": at {SchemaMerge.Names(ticked)} the column has only ticks, so an empty cell counts as no. "
                + "To treat empty cells as missing, add \"\" to data.csv.missing there");
        }

        if (StudyNeeds.For(plan.Intervals, name) is { } intervals)
        {
            return Arrange(plan, name, StudyNeeds.For(plan.Levels, name) ?? intervals);
        }

        if (!isYesNo && StudyNeeds.For(plan.Levels, name) is null && !StudyNeeds.IsSite(name)
            && Twins(distinct, found) is var (one, other))
        {
            notes.Add(ColumnTopic.Respelt, name,
                $": \"{one}\" and \"{other}\" are treated as separate levels. If they mean the same, map one "
                + "to the other with data.csv.spellings");
        }

        return Arrange(plan, name, StudyNeeds.For(plan.Levels, name)
            ?? (isYesNo ? merged.Categories : OrderNumbers(distinct)));
    }

    /// <summary>Orders the levels by value if all are numbers.</summary>
    public static IReadOnlyList<string> OrderNumbers(IReadOnlyList<string> levels) =>
        AreNumbers(levels) ? [.. levels.OrderBy(NumberOf)] : levels;

    /// <summary>Moves the configured reference level to the front.</summary>
    /// <exception cref="AgreementException">The reference is not one of the levels.</exception>
    public static IReadOnlyList<string> Arrange(StudyPlan plan, string name, IReadOnlyList<string> levels)
    {
        if (StudyNeeds.For(plan.References, name) is not { } reference)
        {
            return levels;
        }

        int first = new CategoryIndex(levels).Of(reference);
        return first >= 0 ? [levels[first], .. levels.Where((_, i) => i != first)] : throw new AgreementException(
            $"analysis.reference specifies \"{reference}\" for the column \"{name}\", whose complete rows have the levels "
            + $"{Quote.List(levels)}.{(Wording.Nearest(reference, levels) is { } near ? $" Did you mean \"{near}\"?" : "")} "
            + "Choose one of them.")
        {
            Setting = StudySettings.Reference,
        };
    }

    public static bool AreNumbers(IReadOnlyList<string>? levels) => levels?.All(level => NumberOf(level) is not null) == true;

    /// <summary>
    /// Finds two levels that differ only in leading or trailing punctuation, that are the same number, or that are similar
    /// and never occur at the same site.
    /// </summary>
    private static (string, string)? Twins(IReadOnlyList<string> levels, (string Site, SiteColumn Column)[] found)
    {
        static string Bare(string level) => NumberOf(level.Replace(',', '.')) is { } number ? $"{number:R}"
            : CategoryKey.Of(level.Trim('.', ',', ';', ':', '\'', '"'));
        if (levels.GroupBy(Bare).FirstOrDefault(alike => alike.Count() > 1) is { } same)
        {
            return (same.First(), same.Last());
        }

        (string, IReadOnlyList<string>)[] bySite = [.. found.Select(each => (each.Site, each.Column.Words ?? []))];
        if (levels.Count > ComparedMax || AreNumbers(levels) || CategoryClusters.Of(bySite).Count > 1
            || ClassTwins.Of(bySite) is not { Usual.Word: var one, Other.Word: var other })
        {
            return null;
        }

        // Among more levels, two often look alike by chance, as COPD and Coma do.
        return Wording.AreAlike(one, other) && (levels.Count <= AnswersMax || Wording.IsMisspelt(one, other))
            ? (one, other)
            : null;
    }

    private static double? NumberOf(string level) =>
        double.TryParse(level, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number)
            ? number : null;
}
