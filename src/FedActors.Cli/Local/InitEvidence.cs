namespace FedActors.Cli.Local;

/// <summary>
/// Compares local files, which no site can do, to find the categories that a site alone would take for people. The result goes
/// only into the kits of the sites whose files were compared.
/// </summary>
internal static class InitEvidence
{
    public const string Setting = "data.csv.recurring";

    /// <summary>Returns the sites with <see cref="Setting"/>, unless the user has stated it.</summary>
    /// <param name="dataOf">Returns a site's data settings.</param>
    public static InitSite[] Add(IReadOnlyList<InitSite> sites, Func<InitSite, DataOptions> dataOf, DataRequest request)
    {
        TableOptions?[] options = [.. sites.Select(site => site is { File: not null, HasImages: false }
            ? AddLabel(dataOf(site).Csv.Table, request)
            : null)];
        if (options.OfType<TableOptions>().Count() < 2 || options.Any(own => own?.Recurring is [_, ..]))
        {
            return [.. sites];
        }

        string[][] cleared = FindCleared([.. sites.Zip(options, (site, own) => own is null ? [] : ReadLevels(site.File!, own))]);
        return [.. sites.Zip(cleared, (site, own) => site with { Settings = [.. site.Settings, .. Write(own)] })];
    }

    /// <summary>Returns the setting for a further site. It inherits no other site's evidence.</summary>
    public static IEnumerable<string> ForNewcomer(string file, TableOptions options, IEnumerable<CsvOptions> others)
    {
        ColumnProfile[] own = ReadLevels(file, options with { Recurring = [] });
        IEnumerable<ColumnProfile[]> rest =
            others.Select(other => ReadLevels(other.PathIn(null), other.Table with { Recurring = [] }));
        return own.All(column => column.Clearance == Clearance.Declaration) ? [] : Write(FindCleared([own, .. rest])[0]);
    }

    private static TableOptions AddLabel(TableOptions options, DataRequest request) =>
        options with { Label = request.Label ?? options.Label, IsRegression = request.Regression ?? options.IsRegression };

    private static IEnumerable<string> Write(string[] columns) =>
        columns is [] ? [] : [$"{Setting}=[{string.Join(", ", columns.Select(HoconText.Quoted))}]"];

    /// <summary>
    /// Returns each site's cleared columns. A site that is sure of a column today gets the evidence too, because a filter or its
    /// next export may leave it in doubt.
    /// </summary>
    private static string[][] FindCleared(ColumnProfile[][] sites)
    {
        HashSet<string> cleared = [.. sites.SelectMany(columns => columns).GroupBy(column => Wording.Key(column.Name))
            .Where(same => PersonCodes.AreClearedTogether([.. same])).Select(same => same.Key)];
        return [.. sites.Select(
            columns => columns.Select(column => column.Name).Where(name => cleared.Contains(Wording.Key(name))).ToArray())];
    }

    private static ColumnProfile[] ReadLevels(string file, TableOptions options)
    {
        try
        {
            return [.. Table.Open(file, options).Profile.Columns
                .Where(column => column is { Kind: ColumnKind.Category, Present: > 0 })];
        }
        catch (MalformedInputException)
        {
            // The check of the site's table reports the fault. Here the file is only no evidence.
            return [];
        }
    }
}
