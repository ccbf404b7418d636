namespace FedActors.Analyses.Privacy;

/// <summary>Builds the columns of a private study from the run's declarations, without any table.</summary>
internal static class DeclaredColumns
{
    /// <exception cref="AnalysisException">A declaration is missing or contradicts another.</exception>
    public static StudyColumn[] Of(StudyPlan plan, AnalysisNeeds needs, DataRequest request)
    {
        StudyColumn[] declared =
        [
            .. plan.Privacy!.Bounds.Select(each => new StudyColumn(each.Key) { Bounds = each.Value }),

            // These bounds stand in until the survey has measured them.
            .. (plan.Privacy.Numbers ?? []).Select(name => new StudyColumn(name) { Bounds = [0, 1] }),
            .. plan.Privacy.Levels.Concat(plan.Levels?.AsEnumerable() ?? [])
                .Select(each => new StudyColumn(each.Key, Arrange(plan, each.Key, each.Value))),
        ];
        string[] named = [.. needs.Columns, .. needs.OptionalColumns], known = [.. declared.Select(column => column.Name)];
        if (known.GroupBy(Wording.Key).FirstOrDefault(same => same.Count() > 1) is { } twice)
        {
            throw new AnalysisException(
                $"the column \"{twice.First()}\" is declared twice. Name it once, in numbers, bounds or levels.");
        }

        if (named.Concat(known).Any(StudyNeeds.IsSite))
        {
            throw new AnalysisException("results by site are not supported. Remove the column \"site\".");
        }

        bool takesAll = needs.UsesAllColumns || needs.UsesFeatures || needs.FollowsOtherAnalyses;
        var all = new Study(declared, []);
        bool IsCategory(string name) => DataRequest.Names(needs.Categorical.Concat(plan.References?.Keys ?? []), name);
        string[] lacking = [.. named.Union(plan.References?.Keys ?? [])
            .Where(name => all.Find(name) is not { } column || (column.Levels is null && IsCategory(name)))];
        StudyColumn[] others = [.. declared.Where(column => takesAll && !DataRequest.Names(named, column.Name))];
        if (plan.Privacy.Numbers is not null && (lacking is not [] || (takesAll && others is [])))
        {
            throw AskForNames(lacking.ToLookup(IsCategory), needsOthers: takesAll && others is []);
        }

        if (needs.UsesFeatures && lacking is [] && plan.Privacy.Numbers is null && plan.Privacy.Bounds.Count == 0
            && request.Columns is [])
        {
            throw new AnalysisException("the run declares no bounds, so it would use no numeric column. If that is intended, list "
                + $"its columns in data.columns. Otherwise add:\n  {PersonPrivacy.Name}.bounds.\"COLUMN\" = [LOWEST, HIGHEST]");
        }

        lacking = takesAll && others is [] ? [.. lacking, "COLUMN"] : lacking;
        return lacking is [] ? [.. named.Select(name => all.Column(name) with { Name = name }), .. others]
            : throw new AnalysisException("a private run cannot take bounds or levels from the rows. Declare each column "
                + "from what you know without the data, with bounds for a number or levels for a category:"
                + string.Concat(lacking.Select(name => IsCategory(name)
                    ? $"\n  {PersonPrivacy.Name}.levels.\"{name}\" = [FIRST, SECOND]"
                    : $"\n  {PersonPrivacy.Name}.bounds.\"{name}\" = [LOWEST, HIGHEST]   # if it holds numbers; for text:"
                        + $"\n  # {PersonPrivacy.Name}.levels.\"{name}\" = [FIRST, SECOND]")));
    }

    /// <param name="lacking">The undeclared columns, by whether they must be categories.</param>
    private static AnalysisException AskForNames(ILookup<bool, string> lacking, bool needsOthers)
    {
        List<string> lines = [.. lacking[true].Select(name => $"levels.\"{name}\" = [FIRST, SECOND]")];
        string[] open = [.. lacking[false].Select(name => $"\"{name}\""), .. needsOthers ? ["COLUMN", "..."] : (string[])[]];
        if (open is not [])
        {
            lines.Add($"numbers = [{string.Join(", ", open)}]   # the columns that hold numbers");
            lines.Add("levels.COLUMN = [FIRST, SECOND]   # instead, for each column that holds categories");
        }

        return new AnalysisException("a private run reads no names from the sites' data. Declare the columns and categories that "
            + "may be public, in the run file or with --set. The run measures the scales of numbers itself:"
            + string.Concat(lines.Select(line => $"\n  {PersonPrivacy.Name}.{line}")));
    }

    private static IReadOnlyList<string> Arrange(StudyPlan plan, string name, IReadOnlyList<string> levels) =>
        levels.Count is < 2 or > PersonPrivacy.CountMax
            ? throw new AnalysisException($"expected 2 to {PersonPrivacy.CountMax} levels of \"{name}\", found {levels.Count}.")
        : StudyNeeds.For(plan.References, name) is not { } reference ? levels
        : new CategoryIndex(levels).Of(reference) is >= 0 and var first ? [levels[first], .. levels.Where((_, i) => i != first)]
        : throw new AnalysisException(
            $"the reference \"{reference}\" is not a level of \"{name}\". Choose from {Quote.List(levels)}.");
}
