namespace FedActors.Analyses.Studies;

/// <summary>
/// The first round of a study, which counts the analysed and the excluded rows. With secure aggregation, the totals are exact
/// and the seed node applies the disclosure threshold. Each site checks its own per-site counts.
/// </summary>
internal static class ParticipantCount
{
    // The value that a site sends in place of a withheld count. Its magnitude is large enough that the sum stays negative after
    // the other sites in the same region have added their counts.
    private const long Withheld = -(1L << 40);

    public static SumLayout Layout(Study study) => new SumLayout()
        .Fixed(StudyComputations.SitesField)
        .Count("analysed")
        .Fixed("incomplete").Fixed("incomplete withheld")
        .Fixed("missing", study.Columns.Count).Fixed("missing withheld", study.Columns.Count)
        .Fixed("unlisted", study.Columns.Count)
        .Fixed("analysed by site", study.Sites.Count).Fixed("incomplete by site", study.Sites.Count)
        .Fixed("holds back", study.Sites.Count);

    public static void Answer(CodedRows rows, SumWriter sum)
    {
        SiteData data = rows.Data;
        bool isShown = data.Permits(SitePermissions.FiguresBySite);
        sum.Integers("analysed")[0] = data.Rows;
        sum.Integers("analysed by site")[data.Site] = isShown ? data.Rows : Withheld;
        sum.Integers("incomplete by site")[data.Site] = isShown && !Threshold.IsFew(rows.Incomplete, data.CellMin)
            ? rows.Incomplete : Withheld;
        sum.Integers("holds back")[data.Site] = rows.HoldsBack ? 1 : 0;

        int cellMin = data.IsMasked ? 1 : data.CellMin;
        long? incomplete = Shown(rows.Incomplete, cellMin);
        (sum.Integers("incomplete")[0], sum.Integers("incomplete withheld")[0]) = (incomplete ?? 0, incomplete is null ? 1 : 0);
        foreach ((int i, long? missing) in ShownBeside(rows.Missing.Select(count => (long?)count), incomplete, cellMin).Index())
        {
            (sum.Integers("missing")[i], sum.Integers("missing withheld")[i]) = (missing ?? 0, missing is null ? 1 : 0);
            sum.Integers("unlisted")[i] = rows.IsUnlisted[i] ? 1 : 0;
        }
    }

    /// <exception cref="MalformedInputException">No row is complete, or a site has a value that the study does not list.</exception>
    public static Participants Read(Study study, SumReader total)
    {
        ILookup<bool, StudyColumn> unlisted = study.Columns.Zip(total.Integers("unlisted")).Where(each => each.Second > 0)
            .ToLookup(each => CodedRows.ToleratesUnlisted(study, each.First), each => each.First);
        RequireListed(study, unlisted[false].FirstOrDefault());
        long?[] Totals(string name) =>
            [.. total.Integers(name).Zip(total.Integers($"{name} withheld"), (count, held) => held > 0 ? (long?)null : count)];
        long?[] BySite(string name) => [.. total.Integers($"{name} by site").Select(count => count < 0 ? (long?)null : count)];

        long analysed = total.Integers("analysed")[0];
        long? incomplete = Shown(Totals("incomplete")[0], study.CellMin);
        long?[] missing = ShownBeside(Totals("missing"), incomplete, study.CellMin);
        long?[] analysedBySite = ShownBeside(BySite("analysed"), analysed, study.CellMin);
        long?[] incompleteBySite = ShownBeside(BySite("incomplete"), incomplete, study.CellMin);
        long[] holdsBack = total.Integers("holds back");
        var participants = new Participants(analysed, incomplete)
        {
            Sites = [.. study.Sites.Select((site, i) => new SiteParticipants(site, analysedBySite[i], incompleteBySite[i])
            {
                HoldsBack = holdsBack[i] > 0,
            })],
            Missing = study.Columns.Zip(missing).Where(each => each.Second != 0)
                .ToDictionary(each => each.First.Name, each => each.Second),
            WithRareLevels = unlisted.Contains(true) ? [.. unlisted[true].Select(column => column.Name)] : null,
        };
        return analysed > 0 ? participants
            : throw new MalformedInputException("study", "no row has a value in every column that the analyses "
            + $"need. Missing values: {string.Join(", ", participants.Missing.OrderByDescending(each => each.Value).Take(8).Select(each =>
                $"\"{each.Key}\" ({each.Value?.ToString(provider: null) ?? "withheld"})"))}. Leave out the columns that are mostly empty.");
    }

    /// <summary>
    /// Returns the counts that may be published alongside their total. Subtracting the published counts from the total gives
    /// the sum of the withheld counts (or a lower bound, if rows are counted twice). While this difference is below the
    /// disclosure threshold, the smallest remaining count is withheld too.
    /// </summary>
    internal static long?[] ShownBeside(IEnumerable<long?> counts, long? total, int cellMin)
    {
        long?[] shown = [.. counts.Select(count => Shown(count, cellMin))];
        while (shown.Contains(null) && total - shown.Sum() is { } rest && Threshold.IsFew(rest, cellMin)
            && shown.Where(count => count > 0).Min() is { } least)
        {
            shown[Array.IndexOf(shown, least)] = null;
        }

        return shown;
    }

    private static long? Shown(long? count, int cellMin) => count is { } known && Threshold.IsFew(known, cellMin) ? null : count;

    private static void RequireListed(Study study, StudyColumn? column)
    {
        if (column is null)
        {
            return;
        }

        throw new MalformedInputException("study", column.Levels is { } levels
            ? $"the column \"{column.Name}\" has a level that no site may disclose, because no site has at least "
                + $"{study.CellMin} complete rows with that level (node.policy.cell-min). Disclosed levels: "
                + $"{(levels.Count == 0 ? "none" : Cells.List(levels))}. Declare all levels in the run file, as in "
                + $"{(study.Label is null ? "analysis" : "model.trees")}.levels {{ \"{column.Name}\" = [...] }}, or use "
                + "data.where to keep only rows with a disclosed level."
            : $"the column \"{column.Name}\" holds {(column.IsDate ? "dates" : "numbers")}, but at one or more sites it also "
                + "contains a few values of another type. Each site can check how the column is read with `fedactors data show "
                + "FILE`.");
    }
}
