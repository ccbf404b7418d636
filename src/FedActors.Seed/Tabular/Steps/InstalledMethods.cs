namespace FedActors.Seed.Tabular.Steps;

/// <summary>Validates a run's analyses against the methods installed on this seed node.</summary>
internal static class InstalledMethods
{
    /// <exception cref="MalformedInputException">A method is not installed, or rejects its settings.</exception>
    public static AnalysisNeeds NeedsOf(StudyOptions run)
    {
        try
        {
            _ = run.PrivateStudy();
            return StudyNeeds.Of(run.Plan, run.Methods);
        }
        catch (AnalysisException error)
        {
            throw new MalformedInputException($"run {run.Name}", error.Message);
        }
    }
}
