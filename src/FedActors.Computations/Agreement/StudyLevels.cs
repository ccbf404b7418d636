namespace FedActors.Computations.Agreement;

/// <summary>Decides the levels of a study's category and their order, as R's <c>factor</c> does.</summary>
internal static class StudyLevels
{
    /// <param name="merged">The column as training would take it.</param>
    /// <param name="found">What each site says about it.</param>
    /// <exception cref="AgreementException">The stated reference is none of the levels.</exception>
    public static IReadOnlyList<string> Of(
        StudyPlan plan, string name, SchemaColumn merged, (string Site, SiteColumn Column)[] found, List<string> notes)
    {
        string[] words = [.. found.SelectMany(each => each.Column.Words ?? [])];
        IReadOnlyList<string> distinct = SchemaMerge.Distinct(words);

        // N, O and S at one site are three levels, although each letter also means yes or no in some language.
        bool isYesNo = merged.Kind == ColumnKind.YesNo && found.All(each => each.Column.IsEmpty || each.Column.Kind != ColumnKind.Category);
        if (isYesNo && distinct.Count > 2)
        {
            notes.Add($"column \"{name}\": the sites' words {Cells.List(distinct)} are taken for {Cells.List(merged.Categories)}");
        }

        if (found.Where(each => each.Column.IsTicked).Select(each => each.Site).ToArray() is [_, ..] ticked)
        {
            notes.Add($"column \"{name}\": at {SchemaMerge.Names(ticked)} it has only ticks, so an empty cell counts as no. "
                + "With \"\" in data.csv.missing there, it is missing");
        }

        return Arrange(plan, name, StudyNeeds.For(plan.Levels, name)
            ?? (isYesNo ? merged.Categories : AreNumbers(distinct) ? [.. distinct.OrderBy(NumberOf)] : distinct));
    }

    /// <summary>Moves the stated reference level to the front.</summary>
    /// <exception cref="AgreementException">It is none of the levels.</exception>
    public static IReadOnlyList<string> Arrange(StudyPlan plan, string name, IReadOnlyList<string> levels)
    {
        if (StudyNeeds.For(plan.References, name) is not { } reference)
        {
            return levels;
        }

        int first = new CategoryIndex(levels).Of(reference);
        return first >= 0 ? [levels[first], .. levels.Where((_, i) => i != first)] : throw new AgreementException(
            $"analysis.reference gives \"{reference}\" for the column \"{name}\", whose complete rows have the levels {Cells.List(levels)}."
            + $"{(Wording.Nearest(reference, levels) is { } near ? $" Is it \"{near}\"?" : "")} Choose one of them.")
        {
            IsOfSettings = true,
        };
    }

    public static bool AreNumbers(IReadOnlyList<string>? levels) => levels?.All(level => NumberOf(level) is not null) == true;

    private static double? NumberOf(string level) =>
        double.TryParse(level, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number) ? number : null;
}
