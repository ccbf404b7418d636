using FedActors.Analyses.Fitters.Contests.Costs;

namespace FedActors.Runs.Tabular;

/// <summary>Partitions one table among the sites of a study, according to the <c>partition</c> settings.</summary>
/// <param name="count">The number of sites; null for one site per distinct value of the key column.</param>
internal sealed class SiteDivision(FederationOptions options, Table table, int? count)
{
    private const int SitesMax = ContestLimits.Sites;

    private readonly List<string> _keys = [];
    private readonly Dictionary<string, string> _byCell = new(StringComparer.Ordinal), _byKey = new(StringComparer.Ordinal);
    private readonly Cells _cells = new(table.Options.MissingWords);
    private readonly int? _place = options.Data.Csv.Table.Key is { } key
        ? table.PlaceOf(SchemaFit.Require(table.Profile, key).Name) : null;

    private string? Key => options.Data.Csv.Table.Key;

    /// <summary>Reads the partition key of each row. Must be called before <see cref="Divide"/>.</summary>
    /// <returns>The key column, or null if there is none.</returns>
    public DividingColumn? ReadKeys()
    {
        if (_place is not { } place)
        {
            return null;
        }

        Dictionary<string, string>.AlternateLookup<ReadOnlySpan<char>> known = _byCell.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (CellRows row in table.EachRow())
        {
            _keys.Add(known.TryGetValue(row[place], out string? key) ? key
                : known[row[place]] = KeyOf(row, row[place].ToString()));
        }

        return new DividingColumn(Key!, NamesSites);
    }

    /// <summary>Returns the sites in ordinal order of their names, each with the indices of its rows.</summary>
    /// <exception cref="MalformedInputException">The rows cannot be partitioned as configured.</exception>
    public IReadOnlyList<(string Site, int[] Rows)> Divide(StudyTable rows, AnalysisNeeds needs)
    {
        if (NamesSites)
        {
            return _byKey.Count > SitesMax
                ? throw new MalformedInputException(table.Profile.Source,
                    $"the column \"{Key}\" (data.csv.key) names {_byKey.Count} sites, but one process supports at most "
                    + $"{SitesMax}. Set data.centres to combine them into fewer sites.")
                : [.. Enumerable.Range(0, rows.AllRows).GroupBy(row => _keys[row])
                    .OrderBy(site => site.Key, StringComparer.Ordinal)
                    .Select(site => (site.Key, site.ToArray()))];
        }

        // Rows of the same group are assigned to the same site.
        int[][]? groups = rows.Groups is not { } ofRows ? null
            : [.. Enumerable.Range(0, rows.AllRows).GroupBy(row => (ofRows[row], _keys.ElementAtOrDefault(row)))
                .Select(group => group.ToArray())];
        int[] dealt = [.. groups?.Select(group => group[0]) ?? Enumerable.Range(0, rows.AllRows)];
        int[][] parts = options.Partition.CreatePartitioner().Partition(InputOf(rows, needs, dealt), count!.Value, options.Seed);
        return [.. parts.Select((part, i) => (
            $"site-{$"{i + 1}".PadLeft($"{parts.Length}".Length, '0')}",
            groups is null ? part : [.. part.SelectMany(group => groups[group]).Order()]))];
    }

    private bool NamesSites => options.Partition.Kind == PartitionKind.Natural && (count is null || count == _byKey.Count);

    private string KeyOf(CellRows row, string cell)
    {
        string name = _cells.IsMissing(cell)
            ? throw row.Refuse($"column \"{Key}\": the value is missing, but it determines the row's site. Fill it in.")
            : CategoryKey.Plain(table.Options.SpelledValue(cell, Key!));
        return _byKey.TryAdd(CategoryKey.Of(name), name) ? name : _byKey[CategoryKey.Of(name)];
    }

    private PartitionInput InputOf(StudyTable rows, AnalysisNeeds needs, int[] dealt)
    {
        string[]? keys = _place is null ? null : Array.ConvertAll(dealt, row => _keys[row]);
        if (options.Partition.Kind is not (PartitionKind.Dirichlet or PartitionKind.InnerDirichlet
            or PartitionKind.Pathological or PartitionKind.Shards))
        {
            return PartitionInput.Unlabelled(dealt.Length, keys);
        }

        ValueColumn? outcome =
            rows.Columns.FirstOrDefault(column => DataRequest.Names([column.Name], needs.Outcome ?? ""))?.AsCategory();
        if (outcome is not { Words.Count: > 0 and <= 100 and var classes })
        {
            throw new MalformedInputException("partition.kind",
                $"{SettingType.Kebab(options.Partition.Kind)} partitions by class, so the first outcome in the run's "
                + "analyses must have at most 100 distinct values. Use iid, quantity, natural or continuous.");
        }

        return PartitionInput.Labelled(
            [.. dealt.Select(row => double.IsNaN(outcome.Values[row]) ? 0 : (int)outcome.Values[row])], classes, keys);
    }
}
