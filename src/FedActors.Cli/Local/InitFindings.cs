namespace FedActors.Cli.Local;

/// <summary>What <c>init</c> has noticed in one file. Each kind of finding is reported once for all files.</summary>
internal sealed record InitFindings(string File, string? SeriesColumn, bool GroupsOverlap)
{
    public const string GrantText = "To grant that at every site, add --set 'node.policy.permissions=[free-text]'.";

    /// <summary>The columns of free text that the site may not read.</summary>
    public IReadOnlyList<string> UnreadTexts { get; init; } = [];

    public static InitFindings Collect(DataOptions data, SiteRows rows) =>
        new(data.Csv.File, rows.SeriesColumn, rows.Warnings.GroupsOverlap);

    public static void Report(IReadOnlyList<InitFindings> files)
    {
        IEnumerable<string> Gather(Func<InitFindings, string?> describe) =>
            from file in files
            group file.File by describe(file) into same
            where same.Key is not null
            select $"{string.Join(", ", same)}: {same.Key}.";

        // A run has one time column, so the one that most files suggest is named.
        IGrouping<string, InitFindings>? series = files.Where(file => file.SeriesColumn is not null)
            .GroupBy(file => Wording.Key(file.SeriesColumn!)).MaxBy(same => same.Count());
        ErrorLine.Warn(Gather(file => series?.Contains(file) == true ? TimeSeries.Warning(series.First().SeriesColumn!) : null));
        ErrorLine.Warn(Gather(file => file.GroupsOverlap ? RowWarnings.Overlap : null));
        string[] texts = [.. files.SelectMany(file => file.UnreadTexts).DistinctBy(Wording.Key)];
        ErrorLine.Warn(
            texts is [] ? [] : [$"{Wording.NameColumns(texts)} is skipped: {PlannedColumns.NoPermission}. {GrantText}"]);
    }
}
