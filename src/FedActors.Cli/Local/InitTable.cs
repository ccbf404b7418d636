namespace FedActors.Cli.Local;

/// <summary>What <c>init</c> has found in a site's table.</summary>
/// <param name="Description">What the site's node would send to the seed node of an exact run.</param>
/// <param name="Guessed">The categories that no setting or analysis names.</param>
/// <param name="Skipped">The columns that the site offers, but does not use as features.</param>
internal sealed record InitTable(long Rows, SiteTable Description, ColumnProfile[] Guessed, ColumnProfile[] Skipped)
{
    public InitFindings? Findings { get; init; }

    /// <summary>Null unless the run is a forecast.</summary>
    public SiteSpacing? Spacing { get; init; }

    /// <summary>The label and the columns that the site does not skip. A study has its label among the columns.</summary>
    public IEnumerable<SiteColumn> Disclosed => Description.Columns.Where(column => column.PassedOver is null)
        .Prepend(new SiteColumn(Description.Label, ColumnKind.Category) { Words = Description.Classes })
        .Where(column => column.Name is not ("" or DataRequest.NoLabel));

    public IReadOnlyList<WithheldPredictor> Predictors { get; private init; } = [];

    public static InitTable Inspect(SiteRows read, long rows, SiteTable description, DataRequest request, AnalysisNeeds? needs)
    {
        Table table = read.Table;
        string[] named = [.. request.Columns, .. needs?.Columns ?? [], .. needs?.OptionalColumns ?? []];
        ColumnRole[] roles = ColumnRole.Of([.. description.Columns.Select(column => column.Name)], table.Options);
        ColumnProfile[] guessed = [.. description.Columns
            .Where((column, place) => column.Words is [_, ..] && !roles[place].IsNamed && !DataRequest.Names(named, column.Name))
            .Select(column => table.Profile.Find(column.Name)!)];
        ColumnProfile[] skipped = [.. description.Columns.Where(column => column.PassedOver is not null)
            .Select(column => table.Profile.Find(column.Name)!)];
        return new(rows, description, guessed, skipped) { Predictors = read.Warnings.Predictors };
    }
}
