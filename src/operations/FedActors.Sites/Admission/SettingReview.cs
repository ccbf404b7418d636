namespace FedActors.Sites.Admission;

/// <summary>
/// The steps of a <see cref="RunReview"/> that decline a new run if a setting that restricts or protects would have no effect.
/// </summary>
internal static class SettingReview
{
    /// <summary>Checks the node's own file, which still loads so that the steward's commands and begun runs work.</summary>
    public static RunRefusal? Validate(SiteContext site, NodeOptions options, string run)
    {
        if (site.Options.Ineffective.FirstOrDefault(setting => setting.Protects) is not { } lost || HasJoined(site, options, run))
        {
            return null;
        }

        return new(DeclineCause.Policy, $"its node's file sets {lost.Path}, which has no effect there",
            $"{lost} Remove it, state the site's own demands in node.policy, and restart the node");
    }

    /// <summary>Checks the columns that the site itself withholds. Their names stay at the site.</summary>
    public static RunRefusal? ValidateWithheld(
        SiteContext site, NodeOptions options, string run, IReadOnlyList<string> unknown) =>
        unknown is [var name, ..] && !HasJoined(site, options, run)
            ? new(DeclineCause.Policy, "its settings withhold a column that its table lacks; the site's log has the name",
                IgnoredColumns.Explain(name).TrimEnd('.'))
            : null;

    /// <summary>Checks <c>data.ignored</c> at a site that withholds its column names, because the seed node cannot.</summary>
    public static RunRefusal? ValidateIgnored(SiteContext site, NodeOptions options, RunDescription? run, RunData data)
    {
        if (run is not { AgreesOnColumns: true } || data.Rows is not { } rows || options.Rules.DescribesTable)
        {
            return null;
        }

        string? unknown = UnknownColumns.ListLacking(run.Data, rows.Table.Options)?
            .Intersect(UnknownColumns.ListTyped(run.Data)).FirstOrDefault();
        if (unknown is null || HasJoined(site, options, run.Run))
        {
            return null;
        }

        string problem = $"data.ignored names \"{unknown}\", but this site offers no such column. Correct the name, or let the "
            + "sites that have the column list it in data.csv.ignored";
        return RunRefusal.OfData(new DataRequestException(rows.Table.Profile.Source, problem, problem), options.Rules);
    }

    private static bool HasJoined(SiteContext site, NodeOptions options, string run) =>
        LearntRows.Exist(options.State, run) || site.Ledgers.Memory(options).Find(run) is not null;
}
