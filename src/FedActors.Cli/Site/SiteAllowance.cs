namespace FedActors.Cli.Site;

/// <summary>One site's table as its node reads it, and the node's file, into which an allowance goes.</summary>
internal sealed class SiteAllowance
{
    private readonly IReadOnlyList<string> _settings;
    private readonly string? _dataSet;
    private readonly NodeOptions _node;
    private readonly Table _table;

    /// <param name="settings">The overrides with which the node runs.</param>
    /// <param name="dataSet">Null for the default data set.</param>
    /// <param name="label">The label of a run that is about to begin; null if none is known.</param>
    public SiteAllowance(string file, IReadOnlyList<string> settings, string? dataSet, string? label)
    {
        (NodeFile, _settings, _dataSet) = (file, settings, dataSet == SiteRequest.DefaultDataSet ? null : dataSet);
        _node = ReadNode();
        var published = new PublishedValues(SiteRecords.Read(file, settings).State);
        DataOptions data = published.Guard(_dataSet, _node.Federation.Data);
        using SiteRows rows = SiteRows.OpenForStudy(data, DataRequest.None, []);
        Label = data.Label ?? published.FindLabel(_dataSet) ?? label;
        _table = rows.Table;
        Withheld = WithheldList.Find(_table, _node.Rules.CellMin, Label);
        Waiting = _node.Rules.OwnValues == OwnValueRule.Withhold
            ? WithheldList.FindShort(_table, _node.Rules.CellMin, Label)
            : [];
    }

    public string NodeFile { get; }

    /// <summary>The site's own label, or that of its latest run; null if there is neither.</summary>
    public string? Label { get; }

    public IReadOnlyList<WithheldList> Withheld { get; }

    /// <summary>The values of short lists that stay until another site is known to have them.</summary>
    public IReadOnlyList<WithheldList> Waiting { get; }

    public IEnumerable<string> Offered => _table.Profile.Columns.Select(column => column.Name).Where(name => !Excludes(name));

    public bool Excludes(string column) => DataRequest.Names(_table.Options.Ignored.Concat(_table.Options.Owners()), column);

    /// <summary>Whether an allowance changes the column's kind.</summary>
    public bool Measures(string column) => _table.Profile.Find(column) is { Kind: ColumnKind.Number or ColumnKind.Date };

    /// <summary>Returns the values of guarded lists that the site has disclosed.</summary>
    public IEnumerable<PublishedList> ListPublished() =>
        from column in _table.Profile.Columns
        where column.Guard is not null
        let values = _table.Options.FindPublic!(column.Name).Values
        where values.Count > 0
        select new PublishedList(column.Name, [.. values]);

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
        byte[] before = File.ReadAllBytes(NodeFile);
        string note = $"# Allowed by {SafeText.Line(Environment.UserName)} on {DateTimeOffset.UtcNow:yyyy-MM-dd}.";
        string lines = HoconText.Lines(added.Select(name => WithheldListText.WriteAllowance(name, section)));
        ResultFiles.Append(NodeFile, $"\n{note}\n{lines}");
        NodeOptions changed = ReadNode();
        if (Array.Find(added, name => !IsAllowed(changed, name)) is { } overridden)
        {
            ResultFiles.Write(ResultFiles.FollowLink(NodeFile), before);
            throw new UsageException($"an allowance of \"{overridden}\" in {NodeFile} would have no effect, because --set or "
                + $"the kit's {KitColumns.FileName} overrides {section}.categorical. Allow the column there.");
        }
    }

    private static bool IsAllowed(NodeOptions node, string column) =>
        ColumnRole.Of([column], node.Federation.Data.Csv.Table)[0].IsAllowed;

    private NodeOptions ReadNode()
    {
        NodeOptions node = TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(NodeFile, _settings)).WithDataSet(_dataSet)
            ?? throw new UsageException($"{NodeFile} has no such data set. Name one of node.data-sets with --data-set.");
        return RunData.FollowsSchema(node) && node.Federation.Data.IsTable ? node
            : throw new UsageException($"{NodeFile} names no table of the site's own, so there is no column to allow.");
    }
}

/// <summary>The values of a list that a site has disclosed, although nobody there has allowed it.</summary>
internal sealed record PublishedList(string Column, string[] Values);
