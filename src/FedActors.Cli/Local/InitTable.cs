namespace FedActors.Cli.Local;

/// <summary>What <c>init</c> has found in a site's table.</summary>
/// <param name="Description">What the site's node would send to the seed node of an exact run.</param>
/// <param name="Skipped">The columns that the site offers, but does not use as features.</param>
/// <param name="Lists">The lists that the run would read, of which values stay at the site.</param>
internal sealed record InitTable(long Rows, SiteTable Description, ColumnProfile[] Skipped, WithheldList[] Lists)
{
    public InitFindings? Findings { get; init; }

    /// <summary>The label's classes with their rows, even if the site may not name them; empty for a number.</summary>
    public IReadOnlyList<CategoryCount> Classes { get; private init; } = [];

    public LabelTrends? Trends { get; init; }

    /// <summary>Null unless the run is a forecast.</summary>
    public SiteSpacing? Spacing { get; init; }

    /// <summary>The label and the columns that the site does not skip. A study has its label among the columns.</summary>
    public IEnumerable<SiteColumn> Disclosed => Description.Columns.Where(column => column.PassedOver is null)
        .Prepend(new SiteColumn(Description.Label, ColumnKind.Category) { Words = Description.Classes })
        .Where(column => column.Name is not ("" or DataRequest.NoLabel));

    public IReadOnlyList<WithheldPredictor> Predictors { get; private init; } = [];

    public static InitTable Inspect(SiteRows read, long rows, SiteTable description, int cellMin)
    {
        ColumnProfile[] skipped = [.. description.Columns.Where(column => column.PassedOver is not null)
            .Select(column => read.Table.Profile.Find(column.Name)!)];
        bool IsMissed(string name) => description.Find(name) is { NeedsAllowance: true } or { PassedOver: not null }
            || (description.WithholdsClasses && name == description.Label);
        WithheldList[] lists =
            [.. WithheldList.Find(read.Table, cellMin, read.Table.Options.Label).Where(list => IsMissed(list.Column))];
        ColumnProfile? label =
            read.Table.Options is { Label: { } name, IsRegression: false } ? read.Table.Profile.Find(name) : null;
        return new(rows, description, skipped, lists)
        {
            Classes = label?.Categories ?? [], Predictors = read.Warnings.Predictors,
        };
    }
}
