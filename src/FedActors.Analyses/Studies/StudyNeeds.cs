namespace FedActors.Analyses.Studies;

/// <summary>Combines the requirements of a plan's analyses.</summary>
internal static class StudyNeeds
{
    /// <returns>
    /// The combined requirements of all analyses. <see cref="AnalysisNeeds.FollowsOtherAnalyses"/> is true only if no analysis
    /// names any columns, in which case every column is read.
    /// </returns>
    /// <exception cref="AnalysisException">A method is not installed, or a setting is wrong.</exception>
    public static AnalysisNeeds Of(StudyPlan plan, MethodCatalogue methods)
    {
        AnalysisNeeds[] all = [.. plan.Analyses.Select(analysis => Of(analysis, methods))];
        string[] fold = plan.Validation?.FoldColumn is { } column ? [column] : [];
        string[] required = Distinct(all.SelectMany(needs => needs.Columns).Concat(fold));
        string[] categorical = Distinct(all.SelectMany(needs => needs.Categorical).Concat(fold));
        return new AnalysisNeeds(string.Join("; ", all.Select(needs => needs.Summary)), required)
        {
            OptionalColumns = [.. Distinct(all.SelectMany(needs => needs.OptionalColumns).Concat(categorical))
                .Where(name => !DataRequest.Names(required, name))],
            Categorical = categorical,
            Expressions = [.. all.SelectMany(needs => needs.Expressions)],
            Clusters = [.. all.SelectMany(needs => needs.Clusters)],
            EventColumns = Distinct(all.SelectMany(needs => needs.EventColumns)),
            UsesAllColumns = all.Any(needs => needs.UsesAllColumns),
            UsesFeatures = all.Any(needs => needs.UsesFeatures),
            GrowsTrees = all.Any(needs => needs.GrowsTrees),
            PlansFeatures = all.Any(needs => needs.PlansFeatures),
            SeriesColumn = all.Select(needs => needs.SeriesColumn).OfType<string>().FirstOrDefault(),
            HorizonUnit = all.Select(needs => needs.HorizonUnit).FirstOrDefault(unit => unit is not null),
            FollowsOtherAnalyses = all.Any(needs => needs.FollowsOtherAnalyses)
                && all.All(needs => needs.FollowsOtherAnalyses || needs is { Columns: [], UsesAllColumns: false }),
            Outcome = all.Select(needs => needs.Outcome).OfType<string>().FirstOrDefault(),
            Permissions = all.Aggregate(
                plan.Validation is { LeaveOneSiteOut: true } ? SitePermissions.LeaveOneSiteOut : SitePermissions.None,
                (permissions, needs) => permissions | needs.Permissions),
        };
    }

    /// <inheritdoc cref="Of(StudyPlan, MethodCatalogue)"/>
    public static AnalysisNeeds Of(AnalysisSpec analysis, MethodCatalogue methods) =>
        MethodOf(analysis, methods).Needs(new AnalysisSettings(analysis.Settings));

    /// <exception cref="AnalysisException">The method is not installed.</exception>
    public static IAnalysisMethod MethodOf(AnalysisSpec analysis, MethodCatalogue methods)
    {
        IReadOnlyList<string> kinds = methods.Kinds;
        return methods.Find(analysis.Kind) ?? throw new AnalysisException($"the method \"{analysis.Kind}\" is not installed "
            + $"here.{(Wording.Nearest(analysis.Kind, kinds) is { } near ? $" Did you mean \"{near}\"?" : "")} Installed "
            + $"methods: {string.Join(", ", kinds)}.")
        {
            Setting = "kind",
        };
    }

    /// <summary>
    /// Returns the dictionary entry for a column, ignoring differences in the spelling of its name, or null if there is no
    /// entry.
    /// </summary>
    public static T? For<T>(IReadOnlyDictionary<string, T>? byColumn, string column)
        where T : class => byColumn?.FirstOrDefault(entry => Wording.Key(entry.Key) == Wording.Key(column)).Value;

    /// <summary>Returns a site's data options with what the study states about its columns.</summary>
    public static DataOptions Prepare(DataOptions data, StudyPlan plan, AnalysisNeeds needs) =>
        data.WithFactors(Factors(plan, needs)) with
        {
            HorizonUnit = needs.HorizonUnit,
            ReadsJoinedTime = needs.OptionalColumns.Any(name => JoinedName.Parse(name) is not null),
        };

    /// <summary>
    /// Returns the columns whose levels are read as written. The outcome is not among them, because an outcome of "unknown"
    /// must not count as the absence of the event.
    /// </summary>
    public static string[] Factors(StudyPlan plan, AnalysisNeeds needs) =>
        [.. needs.Categorical.Concat(plan.References?.Keys ?? []).Concat(plan.Levels?.Keys ?? [])
            .ExceptBy(needs.EventColumns.Append(needs.Outcome ?? "").Select(Wording.Key), Wording.Key)];

    public static bool IsSite(string column) => Wording.Key(column) == Study.SiteColumn;

    private static string[] Distinct(IEnumerable<string> names) => [.. names.DistinctBy(Wording.Key)];
}
