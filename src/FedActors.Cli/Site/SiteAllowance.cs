namespace FedActors.Cli.Site;

/// <summary>One site's table as its node reads it, and the node's file, into which an allowance goes.</summary>
internal sealed class SiteAllowance
{
    private readonly IReadOnlyList<string> _settings;
    private readonly string? _dataSet;
    private readonly NodeOptions _node;
    private readonly Table _table;
    private readonly WithheldList[] _withheld;

    /// <param name="settings">The overrides with which the node runs.</param>
    /// <param name="dataSet">Null for the default data set.</param>
    public SiteAllowance(string file, IReadOnlyList<string> settings, string? dataSet)
    {
        (File, _settings, _dataSet) = (file, settings, dataSet == SiteRequest.DefaultDataSet ? null : dataSet);
        _node = ReadNode();
        var published = new PublishedValues(SiteRecords.Read(file, settings).State);
        DataOptions data = published.Guard(_dataSet, _node.Federation.Data);
        using SiteRows rows = SiteRows.OpenForStudy(data, DataRequest.None, []);

        // The label is read by its own kind here, because only its worth is measured.
        Label = data.Label ?? published.FindLabel(_dataSet);
        _table = rows.Table;
        _withheld = WithheldList.Find(_table, _node.Rules.CellMin, Label);
    }

    public string File { get; }

    /// <summary>The site's own label, or that of its latest run; null if there is neither.</summary>
    public string? Label { get; }

    public IEnumerable<string> Offered => _table.Profile.Columns.Select(column => column.Name).Where(name => !Excludes(name));

    public bool Excludes(string column) => DataRequest.Names(_table.Options.Ignored.Concat(_table.Options.Owners()), column);

    public IEnumerable<WithheldList> ListWithheld() => _withheld;

    /// <summary>Returns the values of guarded lists that the site has disclosed.</summary>
    public IEnumerable<(string Column, IEnumerable<string> Values)> ListPublished() =>
        from column in _table.Profile.Columns
        where column.Guard is not null
        let values = _table.Options.FindPublic!(column.Name).Values
        where values.Count > 0
        select (column.Name, values.Order(StringComparer.Ordinal).AsEnumerable());

    /// <summary>Allows those of the columns that the site has. A running node reads its file again for each run.</summary>
    /// <exception cref="UsageException">Another setting overrides the allowance.</exception>
    public void Allow(IEnumerable<string> columns)
    {
        string[] added = [.. columns.Where(name => DataRequest.Names(Offered, name) && !IsAllowed(_node, name))];
        if (added is [])
        {
            return;
        }

        string root = _dataSet is null ? "data" : $"node.data-sets.{HoconText.Quoted(_dataSet)}";
        string section = $"{root}.{(_node.Federation.Data.Source == DataSource.Sql ? "sql" : "csv")}";
        string before = System.IO.File.ReadAllText(File);
        DurableFile.Replace(File, $"{before}\n# The frequent values may leave the site. Allowed by {SafeText.Line(Environment.UserName)} on "
            + $"{DateTimeOffset.UtcNow:yyyy-MM-dd}.\n{HoconText.Lines(added.Select(name => WithheldListText.WriteAllowance(name, section)))}");
        if (ReadNode() is var changed && Array.Find(added, name => !IsAllowed(changed, name)) is { } overridden)
        {
            DurableFile.Replace(File, before);
            throw new UsageException($"an allowance of \"{overridden}\" in {File} would have no effect, because --set or the kit's "
                + $"{KitColumns.FileName} overrides {section}.categorical. Allow the column there.");
        }
    }

    private static bool IsAllowed(NodeOptions node, string column) =>
        ColumnRole.Of([column], node.Federation.Data.Csv.Table)[0].IsAllowed;

    private NodeOptions ReadNode()
    {
        NodeOptions node = NodeReader.Read(ConfigurationLoader.Load(File, _settings)).WithDataSet(_dataSet)
            ?? throw new UsageException($"{File} has no such data set. Name one of node.data-sets with --data-set.");
        return RunData.FollowsSchema(node) && node.Federation.Data.IsTable ? node
            : throw new UsageException($"{File} names no table of the site's own, so there is no column to allow.");
    }
}
