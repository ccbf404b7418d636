namespace FedActors.Cli.Local;

/// <summary>The columns of a site's file that have levels.</summary>
internal sealed class SiteLists
{
    private readonly TableOptions _options;
    private readonly DataSetRules _rules;

    /// <param name="factors">The columns whose numbers or dates the run uses as levels.</param>
    public SiteLists(Table table, DataSetRules rules, params string[] factors)
    {
        (_options, _rules) = (table.Options, rules);
        Columns =
        [
            .. table.Profile.Columns.Where(column => column is { Kind: ColumnKind.Category, Levels.Count: > 0 }),
            .. factors.DistinctBy(Wording.Key).Select(table.Profile.Find)
                .Where(column => column is { Kind: ColumnKind.Number or ColumnKind.Date, Doubt: null, Present: > 0 })
                .Select(column => ReadAsLevels(table, column!)),
        ];
    }

    public IReadOnlyList<ColumnProfile> Columns { get; }

    public int CellMin => _rules.CellMin;

    public bool Allows(string column) => ColumnRole.Of([column], _options)[0].IsAllowed;

    public bool ReadsAsText(ColumnProfile column) => _rules.Permissions.HasFlag(SitePermissions.FreeText)
        && column.PassedOver is not null && Sentences.AreMost([.. column.Levels.Select(level => level.Value)]);

    private static ColumnProfile ReadAsLevels(Table table, ColumnProfile numbers)
    {
        ValueColumn levels = new ValueReader(table, [(numbers, null)]).Run()[0].AsCategory();
        return PeopleProfile.OfColumn(levels, People.OnePerRow(table.Lines.Length), cellMin: 1);
    }
}
