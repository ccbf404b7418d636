namespace FedActors.Analyses.Studies;

/// <summary>Finds the columns of a site's table that a study reads.</summary>
internal sealed class ColumnChoice(Table table, StudyPlan plan, AnalysisNeeds needs, DividingColumn? key)
{
    private readonly ColumnProfile[] _offered = [.. ListUnignored(table)
        .Where(column => !DataRequest.Names(JoinedName.ListColumns(needs.SeriesColumn), column.Name)
            || DataRequest.Names(needs.OptionalColumns, column.Name))
        .Where(column => !(key is { NamesSites: true } && StudyNeeds.IsSite(key.Name) && StudyNeeds.IsSite(column.Name)))];

    /// <summary>The candidate columns that are unusable, with the reason for each. Set by <see cref="Run"/>.</summary>
    public IReadOnlyList<(string Name, string Reason)> Skipped { get; private set; } = [];

    /// <summary>The skipped columns that the site could read if a doubt were resolved. Set by <see cref="Run"/>.</summary>
    public IReadOnlyList<ColumnProfile> Unreadable { get; private set; } = [];

    /// <summary>Returns the selected columns in table order, each with a flag for whether a value is required.</summary>
    /// <exception cref="DataRequestException">A column that the study names is absent from the table or excluded.</exception>
    public (ColumnProfile Column, bool IsRequired)[] Run()
    {
        string[] named = [.. needs.Columns, .. needs.OptionalColumns], offered = [.. _offered.Select(column => column.Name)];
        if (named.FirstOrDefault(name => !StudyNeeds.IsSite(name) && !DataRequest.Names(offered, name)) is { } absent)
        {
            throw NotOffered(absent, offered);
        }

        ColumnProfile[] rest =
            [.. _offered.Where(column => !DataRequest.Names([.. named, Study.SiteColumn, key?.Name ?? ""], column.Name))];
        if (needs.UsesAllColumns && rest.FirstOrDefault(column => column.PassedOver is not null) is { } identifier)
        {
            const string Fix = "Add it to data.ignored, or specify it explicitly in the formula if it is a covariate.";
            throw new DataRequestException(
                table.Profile.Source,
                $"\".\" in the formula would use the column \"{identifier.Name}\", but {identifier.PassedOver}. {Fix}",
                $"\".\" in the formula would use a column that looks like an identifier. The site's log names it. {Fix}");
        }

        Skipped = !needs.UsesFeatures
            ? [.. rest.Where(column => needs.FollowsOtherAnalyses && !IsTaken(column))
                .Select(each => (each.Name, each.PassedOver ?? FrequentLevels.TooMany))]
            : [.. _offered.Where(column => !DataRequest.Names([.. named, key?.Name ?? ""], column.Name))
            .Select(column => (column.Name, Reason: WhyNoFeature(column)!)).Where(column => column.Reason is not null)];
        Unreadable = needs.UsesFeatures ? Array.FindAll(rest, column => column.PassedOver is null && IsUnreadable(column)) : [];
        bool IsTaken(ColumnProfile column) => needs.UsesAllColumns
            || (needs.FollowsOtherAnalyses && column is { PassedOver: null, LongList: null })
            || (needs.UsesFeatures && WhyNoFeature(column) is null);
        HashSet<string> taken = [.. rest.Where(IsTaken).Select(column => column.Name)];
        return
        [
            .. _offered.Where(column => DataRequest.Names(named, column.Name) || taken.Contains(column.Name))
                .Select(column => (column, DataRequest.Names(needs.Columns, column.Name)
                    || (needs.UsesAllColumns && !StudyNeeds.IsSite(column.Name)))),
        ];
    }

    /// <summary>A column that is constant at this site is still a feature, because its value may differ between sites.</summary>
    private string? WhyNoFeature(ColumnProfile column) => column switch
    {
        _ when StudyNeeds.IsSite(column.Name) => "that name is reserved for the column that identifies each row's site. To use "
            + "the column, rename it with data.csv.spellings",
        _ when IsStated(column) => null,
        { PassedOver: null } when IsUnreadable(column) => $"a value cannot be read: {column.AdviseOnDoubt()}",
        _ => column.PassedOver,
    };

    private bool IsStated(ColumnProfile column) =>
        StudyNeeds.For(plan.Levels, column.Name) is not null || table.Options.Named.Contains(column.Name);

    /// <summary>A site cannot know yet whether the run will use a feature, so its doubt waits until the seed node asks.</summary>
    private bool IsUnreadable(ColumnProfile column) => column.Doubt is not null && table.Options.FindPublic is not null
        && !IsStated(column) && table.Options.Columns.Find(column.Name) is not { IsNeeded: true };

    /// <summary>
    /// Creates the error for an unavailable column. The message for the operator does not reveal whether the column is absent
    /// from the table or excluded by the site.
    /// </summary>
    private DataRequestException NotOffered(string name, string[] offered)
    {
        string near = Wording.Nearest(name, offered) is { } nearest ? $" Did you mean \"{nearest}\"?" : "";
        string? whole = offered.FirstOrDefault(column => column.Split(' ', '-', '+', '/', ':', '*', '(').Contains(name));
        near = near.Length == 0 && whole is not null ? $" For the column \"{whole}\", write `{whole}` in backquotes." : near;
        string problem = table.Profile.Find(name) is not null
            ? "which is excluded by the \"ignored\", \"columns\", \"key\" or \"group\" data setting. Change that setting to "
                + "use the column."
            : $"but there is no such column.{near} The table has {Quote.List(offered)}.{table.Profile.EncodingHint}";
        return new DataRequestException(
            table.Profile.Source, $"the analysis names \"{name}\", {problem}",
            $"the analysis names \"{name}\", but {DataRequestException.NoSuchColumn}.{near} Correct the name, or ask the site.")
        {
            Column = name, Problem = DataProblem.NoColumn,
        };
    }

    private static IEnumerable<ColumnProfile> ListUnignored(Table table)
    {
        HashSet<string> ignored = [.. table.Options.Ignored.Concat(table.Options.Owners()).Select(Wording.Key)];
        return table.Profile.Columns.Where(column => !ignored.Contains(Wording.Key(column.Name)));
    }
}

/// <summary>
/// The column that is used to partition one table among sites in a single-process run. An analysis reads this column only if
/// the analysis names it explicitly.
/// </summary>
/// <param name="NamesSites">Whether each distinct value is a separate site.</param>
internal sealed record DividingColumn(string Name, bool NamesSites);
