namespace FedActors.Cli.Local;

/// <summary>Finds the values of long lists that occur in several sites' files, and that may therefore leave them.</summary>
internal sealed class SharedValues
{
    public const string Setting = "data.csv.shared-values";

    // A site can have a few values of its own, such as its wards, without being one part of a roster.
    private const int OwnValuesMax = LongLists.CodesMax / 2;

    // One value can be the site's own name, and two can be other words for the other sites' answers.
    private const int RosterMin = 3;

    // The keys of the shared values, for each column that is a list in some file or in all together.
    private readonly Dictionary<string, HashSet<string>> _lists;

    /// <param name="mayBeRoster">Whether a column is withheld if most rows have values of one site; null for no.</param>
    public SharedValues(IReadOnlyList<SiteLists> sites, Predicate<string>? mayBeRoster = null)
    {
        Dictionary<string, (SiteLists Site, ColumnProfile Column)[]> columns = sites
            .SelectMany(site => site.Columns, (site, column) => (Site: site, Column: column))
            .GroupBy(each => Wording.Key(each.Column.Name)).ToDictionary(same => same.Key, same => same.ToArray());
        string[] lists = [.. columns.Keys.Where(key => IsList([.. columns[key].Select(each => each.Column)]))];
        Rosters = [.. columns.Keys.Except(lists).Where(key => mayBeRoster?.Invoke(key) == true && IsRoster(columns[key]))];
        _lists = lists.Concat(Rosters).ToDictionary(key => key, key => Find(columns[key]));
    }

    /// <summary>The columns that are withheld only because each site has values of its own in them.</summary>
    public IReadOnlyList<string> Rosters { get; }

    /// <summary>
    /// Returns the setting for one of the sites, or nothing if it has no list. A list is named even without a shared value, so
    /// that a site or a later export with only a few of its values withholds them too.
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

    /// <summary>Short lists at several sites can be parts of one roster, but sites often have places of their own.</summary>
    private static bool IsList(ColumnProfile[] sites)
    {
        if (Array.Exists(sites, site => site.Guard is not null))
        {
            return true;
        }

        string[] all = [.. sites.SelectMany(site => site.Levels).Select(level => level.Value).DistinctBy(CategoryKey.Of)];
        return all.Length > LongLists.WordsMax && Array.Exists(sites, site => site.Levels.Count > OwnValuesMax)
            && !Identifiers.NamesPlace(sites[0].Name) && LongLists.IsLong(all);
    }

    /// <summary>Whether most rows have a value that could name somebody, and that no other file has.</summary>
    private static bool IsRoster((SiteLists Site, ColumnProfile Column)[] found)
    {
        Dictionary<string, int> files = found.SelectMany(each => each.Column.Levels).CountBy(level => CategoryKey.Of(level.Value))
            .ToDictionary();
        CategoryCount[] ListOwn((SiteLists Site, ColumnProfile Column) file)
        {
            CategoryCount[] frequent = [.. FrequentLevels.ListFrequent(file.Column, file.Site.CellMin)];
            string[] names = ShortLists.ListNames(frequent.Select(level => level.Value));
            return Array.FindAll(frequent, level => names.Contains(level.Value) && files[CategoryKey.Of(level.Value)] == 1);
        }

        CategoryCount[][] own = Array.ConvertAll(found, ListOwn);
        return found.Length > 1 && !Identifiers.NamesPlace(found[0].Column.Name) && own.Any(site => site.Length >= RosterMin)
            && 2 * own.Sum(site => site.Sum(level => level.Count)) > found.Sum(each => each.Column.Present);
    }

    /// <summary>Returns the keys of the values that are in several files, or none if a guess withholds those too.</summary>
    private static HashSet<string> Find((SiteLists Site, ColumnProfile Column)[] found)
    {
        bool arePlaces = Identifiers.NamesPlace(found[0].Column.Name);
        bool IsSuspected(ColumnProfile column) => column.Guard is { IsSuspected: true } && !(arePlaces && column.MayBeCategories);
        bool haveRepeats = found.Any(each => FrequentLevels.ListFrequent(each.Column, each.Site.CellMin).Skip(1).Any());
        if (!haveRepeats || found.Any(each => IsSuspected(each.Column) || each.Site.ReadsAsText(each.Column)))
        {
            return [];
        }

        IGrouping<string, long>[] values = [.. found.SelectMany(each => each.Column.Levels)
            .GroupBy(level => CategoryKey.Of(level.Value), level => level.Count).OrderByDescending(same => same.Sum())];

        // A few shared values may be namesakes. The most frequent one is left out, because it may be a placeholder.
        long rows = found.Sum(each => each.Column.Present) - values[0].Sum();
        long sharedRows = values.Skip(1).Where(same => same.Count() > 1).Sum(same => same.Sum());
        return arePlaces || 2 * sharedRows >= rows ? [.. values.Where(same => same.Count() > 1).Select(same => same.Key)] : [];
    }
}
