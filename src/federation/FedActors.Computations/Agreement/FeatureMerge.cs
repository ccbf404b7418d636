using FedActors.Analyses.Pooling;

namespace FedActors.Computations.Agreement;

/// <summary>
/// Determines the common label and features of a model that is trained as a study. Columns that cannot be features are skipped
/// with a note. The order of features and levels does not depend on which site has which rows.
/// </summary>
internal sealed class FeatureMerge(
    StudyPlan plan, (string Site, SiteTable Table)[] sites, List<string> notes, ColumnNotes onColumns)
{
    /// <summary>Returns the analysis requirements, extended with the label column that the sites have selected.</summary>
    /// <exception cref="AgreementException">
    /// The sites use different label columns, or disagree on whether the task is classification or regression.
    /// </exception>
    public AnalysisNeeds WithLabel(AnalysisNeeds needs)
    {
        static string Target(SiteTable table) => $"\"{table.Label}\" as {(table.Classes is null ? "a number" : "a class")}";
        var targets = sites.GroupBy(each => (Wording.Key(each.Table.Label), each.Table.Classes is null)).ToArray();
        SiteTable first = sites[0].Table;
        return targets.Length == 1 ? needs.WithLabel(needs.Outcome ?? first.Label, isRegression: first.Classes is null)
            : throw new AgreementException("the sites are configured to predict different targets: "
                + string.Join("; ", targets.Select(
                    same => $"{Target(same.First().Table)} at {SchemaMerge.Names(same.Select(each => each.Site))}"))
                + ". Set data.label and data.regression in the run file.");
    }

    /// <summary>
    /// Returns the tables restricted to the columns that every site offers. The columns are in the order used by most sites.
    /// </summary>
    /// <param name="named">The columns that the run names. They stay even if the sites withhold all their values.</param>
    public (string Site, SiteTable Table)[] Common(IEnumerable<string> named)
    {
        HashSet<string> skipped = [.. sites.SelectMany(each => each.Table.Columns).Select(column => column.Name)
            .DistinctBy(Wording.Key).Where(name => IsSkipped(name, DataRequest.Names(named, name))).Select(Wording.Key)];
        List<string> order = sites
            .Select(each => each.Table.Columns.Select(column => Wording.Key(column.Name)).Except(skipped).ToList())
            .GroupBy(keys => string.Join('\n', keys)).MaxBy(same => same.Count())!.First();
        Dictionary<string, int> places = order.Index().ToDictionary(key => key.Item, key => key.Index);
        return [.. sites.Select(each => (each.Site, each.Table with
        {
            Columns = [.. each.Table.Columns.IntersectBy(order, column => Wording.Key(column.Name))
                .OrderBy(column => places[Wording.Key(column.Name)])],
        }))];
    }

    /// <summary>Orders the levels of the merged columns, and shortens long lists.</summary>
    public IEnumerable<StudyColumn> Arrange(IEnumerable<StudyColumn> columns, string label, int cellMin)
    {
        foreach (StudyColumn column in columns.Select(column => column.Name == label ? column : Shorten(column)))
        {
            bool isLabel = column.Name == label;
            if (column.Levels is not { } levels || StudyNeeds.For(plan.Levels, column.Name) is not null
                || Wording.AreYesNo(levels))
            {
                yield return column;
            }
            else if (isLabel && levels.Count < 2 && HasRareLevel(label))
            {
                var rare = RareClasses.InStudy(label, cellMin);
                yield return rare.AddOtherAnswer(levels, notes) is [_, _] answers
                    ? column with { Levels = answers }
                    : throw new AgreementException(rare.DescribeLostOutcome(levels)) { IsOfSettings = true };
            }
            else if (isLabel)
            {
                // With two classes, the second is the positive class, as in other models.
                yield return levels.Count == 2 ? column with { Levels = [.. levels.Order(StringComparer.Ordinal)] } : column;
            }
            else
            {
                // Sort by the normalised name, because the most frequent spelling of a level depends on which sites take part.
                yield return StudyLevels.AreNumbers(levels) ? column
                    : column with { Levels = [.. levels.OrderBy(CategoryKey.Of, StringComparer.Ordinal)] };
            }
        }
    }

    private static string? DescribeMixedText((string Site, SiteColumn? Column)[] found)
    {
        string[] others = [.. found.Where(each => each.Column is { IsText: false, IsEmpty: false }).Select(each => each.Site)];
        return others is [] || !found.Any(each => each.Column!.IsText) ? null
            : $"it is free text at some sites, but at {SchemaMerge.Names(others)} it has numbers or only a few different values";
    }

    private StudyColumn Shorten(StudyColumn column)
    {
        SiteColumn[] found = [.. sites.Select(each => each.Table.Find(column.Name)).OfType<SiteColumn>()];
        bool isOpen = column is { Levels: not null, IsAuxiliary: false } && StudyNeeds.For(plan.Levels, column.Name) is null;
        return isOpen && SiteColumn.Shorten(column.Levels!, found) is var (levels, other)
            ? column with { Levels = levels, OtherLevel = other }
            : column;
    }

    private bool HasRareLevel(string name) => sites.Any(each => each.Table.Find(name) is { HasOther: true });

    private bool IsSkipped(string name, bool isNamed)
    {
        (string Site, SiteColumn? Column)[] found = [.. sites.Select(each => (each.Site, each.Table.Find(name)))];
        string[] without = [.. found.Where(each => each.Column is null).Select(each => each.Site)];
        (string Site, SiteColumn? Column)[] against = [.. found.Where(each => each.Column?.PassedOver is not null)];
        string? reason = found switch
        {
            // A site does not describe a column that it has declared as its person, or ignores.
            _ when against.Length + without.Length == sites.Length && against is [var first, ..] => first.Column!.PassedOver,
            _ when without is not [] => $"{SchemaMerge.Have(without)} no such column. To use the column, map the site's name for "
                + "it with data.csv.spellings, or add an empty column to the site's table",
            _ when against is [var first, ..] =>
                $"at {SchemaMerge.Names(against.Select(each => each.Site))} {first.Column!.PassedOver}",
            _ when plan.HoldsOut && SiteColumn.DescribeStamp(found.Select(each => each.Column!)) is { } stamp => stamp,
            _ when !isNamed && new WithheldValues(found!).Obstacle is { } obstacle => obstacle,
            _ => DescribeMixedText(found),
        };
        if (reason is not null)
        {
            bool isOfUse = found.Any(each => each.Column is { PassedOver: null, Words: not [], IsStamp: false });
            onColumns.Skip(isOfUse ? ColumnTopic.Lost : ColumnTopic.Unused, name, reason);
        }

        return reason is not null;
    }
}
