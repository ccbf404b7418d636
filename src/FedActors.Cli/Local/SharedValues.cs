namespace FedActors.Cli.Local;

/// <summary>Finds the values of long lists that occur in several sites' files, and that may therefore leave them.</summary>
internal sealed class SharedValues
{
    public const string Setting = "data.csv.shared-values";

    // A site can have a few values of its own, such as its wards, without being one part of a roster.
    private const int OwnValuesMax = LongLists.CodesMax / 2;

    // The keys of the shared values, for each column that is a list in some file or in all together.
    private readonly Dictionary<string, HashSet<string>> _lists;

    public SharedValues(IReadOnlyList<SiteLists> sites) => _lists = sites.Count < 2 ? [] : sites
        .SelectMany(site => site.Columns, (site, column) => (Site: site, Column: column))
        .GroupBy(each => Wording.Key(each.Column.Name))
        .Where(same => IsList([.. same.Select(each => each.Column)]))
        .ToDictionary(same => same.Key, same => Find([.. same]));

    /// <summary>
    /// Returns the setting for one of the sites, or nothing if it has no list. A list is named even without a shared value, so
    /// that a site with only a few of its values withholds them too.
    /// </summary>
    public IEnumerable<string> WriteSetting(SiteLists site)
    {
        string[] lists =
        [
            .. from column in site.Columns
               let shared = _lists.GetValueOrDefault(Wording.Key(column.Name))
               where shared is not null && !site.Allows(column.Name)
               let values = column.Levels.Select(level => level.Value).Where(value => shared.Contains(CategoryKey.Of(value)))
               select $"{HoconText.Quoted(column.Name)} = [{string.Join(", ", values.Select(HoconText.Quoted))}]",
        ];
        return lists is [] ? [] : [$"{Setting}={{ {string.Join(", ", lists)} }}"];
    }

    private static bool IsList(ColumnProfile[] sites)
    {
        string[] all = [.. sites.SelectMany(site => site.Levels).Select(level => level.Value).DistinctBy(CategoryKey.Of)];
        return sites.Any(site => site.Guard is not null)
            || (all.Length > LongLists.WordsMax && sites.Any(site => site.Levels.Count > OwnValuesMax) && LongLists.IsLong(all));
    }

    /// <summary>Finds none if the values look like people, or if they are so few that they may only coincide.</summary>
    private static HashSet<string> Find((SiteLists Site, ColumnProfile Column)[] found)
    {
        if (found.Any(each => each.Column.Guard is { IsSuspected: true } || each.Site.ReadsAsText(each.Column)))
        {
            return [];
        }

        // The most frequent value may be a placeholder, such as "none".
        IGrouping<string, long>[] values = [.. found.SelectMany(each => each.Column.Levels)
            .GroupBy(level => CategoryKey.Of(level.Value), level => level.Count).OrderByDescending(same => same.Sum())];
        long rows = found.Sum(each => each.Column.Present) - values[0].Sum();
        long sharedRows = values.Skip(1).Where(same => same.Count() > 1).Sum(same => same.Sum());
        bool haveRepeats = found.Any(each => FrequentLevels.ListFrequent(each.Column, each.Site.CellMin).Skip(1).Any());
        return haveRepeats && 2 * sharedRows >= rows ? [.. values.Where(same => same.Count() > 1).Select(same => same.Key)] : [];
    }
}
