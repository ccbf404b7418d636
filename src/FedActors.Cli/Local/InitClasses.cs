namespace FedActors.Cli.Local;

/// <summary>Declares classes on which the sites alone could not agree, because they seem misspelt or are rare.</summary>
internal static class InitClasses
{
    public static Option<bool> Distinct { get; } = Options.Flag("--distinct-classes", "Confirm that classes with different names "
        + "are different, even if the sites have none in common. The run file then lists them all.");

    /// <exception cref="MalformedInputException">The classes are doubtful, and the user has not confirmed them.</exception>
    public static void Agree(InitPlan plan, InitTable[] tables, bool areDistinct)
    {
        bool isCompared = plan.UsesSiteData
            && plan.Run is TrainingOptions { SitesAgreeOnColumns: true, Data.IsRegression: false };
        if (isCompared && areDistinct && plan.Sites.FirstOrDefault(site => site.File is null) is { } absent)
        {
            throw new UsageException($"{Distinct.Name} lists the classes of all sites, but site {absent.Name} has no table. "
                + $"Write {absent.Name}=FILE.");
        }

        if (!isCompared || plan.Sites.Any(site => site.File is null)
            || DoubtOf(plan, tables) is not { DistinctLabel: { } label } doubt)
        {
            ErrorLine.Warn(areDistinct ? [$"{Distinct.Name} has no effect, because this run needs no such confirmation."] : []);
            return;
        }

        if (!areDistinct)
        {
            throw new MalformedInputException($"run {plan.Run.Name}", $"{doubt.Message} With init, add {Distinct.Name} to "
                + "declare them, or map their names with --set 'SETTING=VALUE'.");
        }

        Declare(plan, label.Name, label.Classes);
    }

    /// <summary>
    /// Keeps a class that is too rare for any site to name, if several files have it and together reach every site's threshold.
    /// Returns whether it has declared the classes.
    /// </summary>
    public static bool KeepRare(InitPlan plan, InitTable?[] bySite)
    {
        if (bySite.Contains(null) || FindOpenLabel(plan.Run) is not { } label)
        {
            return false;
        }

        InitTable[] tables = bySite!;
        HashSet<string> named = [.. tables.SelectMany(table => table.Disclosed)
            .Where(column => DataRequest.Names([label], column.Name))
            .SelectMany(column => column.Words ?? []).Select(CategoryKey.Of)];
        ILookup<string, CategoryCount> classes =
            tables.SelectMany(table => table.Classes).ToLookup(each => CategoryKey.Of(each.Value));
        var rare = classes.Where(same => !named.Contains(same.Key)).ToArray();
        int cellMin = plan.Sites.Select(site => plan.NodeOf(site).Rules.CellMin).DefaultIfEmpty().Max();

        // Sites spell yes and no in many ways, and agree on them without a list. A list must have every class.
        bool CanList(IGrouping<string, CategoryCount> same) =>
            same.Count() > 1 && same.Sum(each => each.Count) >= cellMin && Wording.YesOrNo(same.First().Value) is null;
        if (rare is [] || named.Count < 2 || !rare.All(CanList))
        {
            return false;
        }

        Declare(plan, label, [.. classes.Select(same => same.MaxBy(each => each.Count)!.Value).Order(StringComparer.Ordinal)]);
        return true;
    }

    /// <summary>Returns the label of a new model whose classes nobody has listed; otherwise null.</summary>
    private static string? FindOpenLabel(FederationOptions run) => (run, run.Data.RequestForSites.Label) switch
    {
        ({ Model.From: not null } or { Data.Schema: not null }, _) => null,
        (StudyOptions { Plan.TrainsModel: true } study, { } label) when StudyNeeds.For(study.Plan.Levels, label) is null => label,
        (TrainingOptions { SitesAgreeOnColumns: true }, var label) => label,
        _ => null,
    };

    private static void Declare(InitPlan plan, string label, IReadOnlyList<string> classes)
    {
        string name = HoconText.Quoted(label), list = $"[{string.Join(", ", classes.Select(HoconText.Quoted))}]";
        if (plan.Run is StudyOptions)
        {
            plan.Add($"model.trees.levels.{name}={list}");
            return;
        }

        plan.Add($"data.schema={{ label = {name}, classes = {list} }}");
        plan.Add("data.open-classes=true");
    }

    private static AgreementException? DoubtOf(InitPlan plan, InitTable[] tables)
    {
        try
        {
            _ = InitSchema.Agree(plan, tables);
            return null;
        }
        catch (AgreementException error)
        {
            return error;
        }
    }
}
