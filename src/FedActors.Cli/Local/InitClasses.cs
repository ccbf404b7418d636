namespace FedActors.Cli.Local;

/// <summary>Notices classes that the seed node would take for misspellings, and declares them if they are distinct.</summary>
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

        plan.Add($"data.schema={{ label = {HoconText.Quoted(label.Name)}, "
            + $"classes = [{string.Join(", ", label.Classes.Select(HoconText.Quoted))}] }}");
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
