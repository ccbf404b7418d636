using FedActors.Data.Expressions;
using Microsoft.Extensions.Logging;

namespace FedActors.Sites.Disclosures;

/// <summary>Keeps the values of short lists out of a site's description, until another site is known to have them.</summary>
/// <param name="whole">The description with all values that the threshold and the guards of long lists permit.</param>
internal sealed class OwnValues(SiteRun part, SiteTable whole)
{
    private readonly TableOptions? _options = part.Data?.Study?.Table.Options ?? part.Data?.Rows?.Table.Options;

    /// <summary>Whether the site withholds anything that a comparison could release.</summary>
    public bool Exist => ListWithheld().Any();

    /// <summary>Compares the values of sites that share a process. It has the result of <see cref="ValueExchange"/>.</summary>
    public static void Compare(IEnumerable<SiteRun> accepting)
    {
        SiteRun[] parts = [.. accepting.OrderBy(each => each.Options.SiteName, StringComparer.Ordinal)];
        if (!parts.Any(each => each.Rules.OwnValues == OwnValueRule.Withhold))
        {
            return;
        }

        string[][] keys = Array.ConvertAll(
            parts, each => TableRelease.DescribeWhole(each) is { } table ? new OwnValues(each, table).ListKeys() : []);
        foreach ((int place, SiteRun own) in parts.Index())
        {
            own.SharedValues.UnionWith(
                keys[place].Intersect(ValueMatching.ListNeighbours(place, parts.Length).SelectMany(peer => keys[peer])));
        }
    }

    /// <summary>Tells the steward which values a run that has begun does without.</summary>
    /// <param name="listAgreed">Returns the levels that the run has for a column; null if they are unknown.</param>
    public static void Warn(SiteRun part, ILogger log, Func<string, IReadOnlyList<string>?> listAgreed)
    {
        if (part.Rules.OwnValues != OwnValueRule.Withhold
            || (part.WholeTable ?? TableRelease.DescribeWhole(part, withSums: false)) is not { } table)
        {
            return;
        }

        foreach (SiteColumn column in new OwnValues(part, table).ListWithheld().Where(column => column.Words is not null))
        {
            var agreed = new CategoryIndex(listAgreed(column.Name) ?? []);
            if (column.Words!.Where(word => agreed.Of(word) < 0).ToArray() is [_, ..] lacking)
            {
                log.Event(LogLevel.Warning, "data", SafeText.Line($"run {part.Run} does not learn {Quote.List(lacking)} in the "
                    + $"column \"{column.Name}\" from this site, because no other site is known to have them. If the column "
                    + "identifies nobody, allow it with `fedactors site allow`"));
            }
        }
    }

    /// <summary>Returns the values that the site compares, each with its column. They must not be sent.</summary>
    public string[] ListKeys() =>
    [
        .. from column in whole.Columns
           from value in column.Words is { } words ? ShortLists.ListNames(words) : ListNumbers(column)
           select KeyOf(column, value),
    ];

    /// <summary>Returns the description that may leave the site.</summary>
    public SiteTable Withhold()
    {
        Dictionary<string, SiteColumn> withheld = ListWithheld().ToDictionary(column => column.Name);
        SiteColumn Limit(SiteColumn column) => withheld.GetValueOrDefault(column.Name) switch
        {
            null => column,
            { Words: { } words } => RemoveWords(column, words),
            _ => column with { PassedOver = ShortLists.OwnCodes, Choice = null },
        };
        return withheld.Count == 0 ? whole : whole with { Columns = [.. whole.Columns.Select(Limit)] };
    }

    private static string KeyOf(SiteColumn column, string value) => $"{Wording.Key(column.Name)}\n{CategoryKey.Of(value)}";

    private SiteColumn RemoveWords(SiteColumn column, IReadOnlyList<string> withheld)
    {
        string[] named = [.. column.Words!.Except(withheld)];
        column = column with { Words = named, Choice = named is [] ? null : column.Choice };

        // A newcomer loses nothing by not repeating the study's levels. Repeating them would confirm a seed node's guesses.
        var agreed = new CategoryIndex(FindAgreed(column) ?? []);
        return withheld.All(word => agreed.Of(word) >= 0) ? column : column with
        {
            HasOther = true, NeedsAllowance = true, HasOwnValues = !column.NeedsAllowance, IsLongList = true,
        };
    }

    /// <summary>Returns the columns that lose something, each with only the words that it loses. Numbers have none.</summary>
    private IEnumerable<SiteColumn> ListWithheld()
    {
        if (part.Rules.OwnValues != OwnValueRule.Withhold || _options?.FindPublic is null)
        {
            yield break;
        }

        // A model cannot predict a class without its name.
        foreach (SiteColumn column in whole.Columns.Where(column => !DataRequest.Names([whole.Label], column.Name)))
        {
            if (column.Words is null && HasOwnCodes(column))
            {
                yield return column;
            }
            else if (column.Words is not null && ListOwnWords(column) is [_, ..] words)
            {
                yield return column with { Words = words };
            }
        }
    }

    private string[] ListOwnWords(SiteColumn column)
    {
        string[] unpublished = ShortLists.ListUnpublished(column.Name, column.Words!, _options!);
        string[] unshared = Array.FindAll(unpublished, word => !part.SharedValues.Contains(KeyOf(column, word)));
        return unshared is [] ? [] : [.. unshared.ExceptBy(ListStated(column.Name).Select(CategoryKey.Of), CategoryKey.Of)];
    }

    /// <summary>Returns the values that the run itself states, and the site's name.</summary>
    private IEnumerable<string> ListStated(string column)
    {
        StudyPlan? plan = part.Description?.Study;
        IEnumerable<string?> literals = DerivedColumn.Parse(part.Description?.Data.Derive)
            .Where(derived => DataRequest.Names([derived.Name], column))
            .SelectMany(derived => derived.Expression.Descendants, (_, expression) => expression.Literal);
        string?[] stated =
        [
            .. StudyNeeds.For(plan?.Levels, column) ?? [], .. StudyNeeds.For(plan?.Intervals, column) ?? [],
            StudyNeeds.For(plan?.References, column), .. literals, part.Options.SiteName,
        ];
        return stated.OfType<string>();
    }

    private bool HasOwnCodes(SiteColumn column)
    {
        if (FindAgreed(column) is not null || FindNumbers(column) is not { } profile
            || !ShortLists.MayHoldCodes(profile, part.Rules.RowsMin, _options!))
        {
            return false;
        }

        string[] numbers = ListNumbers(column);
        return 2 * numbers.Count(number => part.SharedValues.Contains(KeyOf(column, number))) < numbers.Length;
    }

    private string[]? FindAgreed(SiteColumn column) =>
        part.StudyLevels?.FirstOrDefault(each => DataRequest.Names([column.Name], each.Key)).Value;

    private string[] ListNumbers(SiteColumn column) =>
        FindNumbers(column) is { } profile ? ShortLists.ListNumbers(profile, part.Rules.RowsMin) : [];

    private ColumnProfile? FindNumbers(SiteColumn column)
    {
        if (column is not { Kind: ColumnKind.Number, PassedOver: null, IsText: false, IsBinary: false, Calendar: null })
        {
            return null;
        }

        return part.Data?.Study is { } study
            ? NameIndex.Find(study.Table.Columns, each => each.Name, column.Name)?.Profile
            : part.Data?.Rows?.Table.Profile.Find(column.Name);
    }
}
