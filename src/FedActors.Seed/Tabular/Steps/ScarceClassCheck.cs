namespace FedActors.Seed.Tabular.Steps;

/// <summary>Ends a run that would lose its outcome with its scarce classes, and otherwise records them.</summary>
internal static class ScarceClassCheck
{
    /// <summary>Checks a draft whose people no sum has counted.</summary>
    /// <exception cref="MalformedInputException">Fewer than two classes remain.</exception>
    public static void CheckUncounted(StepContext run, SchemaDraft draft, IEnumerable<ReportedTable> sites)
    {
        try
        {
            Report(run, new ScarceWords([.. sites.Select(site => site.Table).OfType<SiteTable>()]).CheckUncounted(draft.Schema));
        }
        catch (AgreementException error)
        {
            throw Refuse(run, error);
        }
    }

    public static MalformedInputException Refuse(StepContext run, AgreementException error) =>
        new($"run {run.Name}", error.Message);

    public static void Report(StepContext run, Finding[] findings)
    {
        if (findings is [])
        {
            return;
        }

        StoredChecks.Save(run.Store, run.Name, StoredChecks.Load(run.Store, run.Name).AddFindings(findings));
        foreach (Finding finding in findings)
        {
            run.Log.Event(LogLevel.Warning, "columns", finding.Describe());
        }
    }
}
