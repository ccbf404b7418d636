namespace FedActors.Seed.Operations;

/// <summary>Decides whether a site gets a run's final model. It reads only the store, so any seed node can answer.</summary>
internal sealed class FinalModelAccess(RunCatalog runs, Caller site)
{
    /// <summary>Returns why the site gets no model now, or null if it does.</summary>
    public Problem? Validate(string run)
    {
        if (runs.RecordOf(run) is not { Parent: null } record)
        {
            return Refuse(404, Reasons.UnknownRun, $"The seed nodes have no run named {run}.");
        }

        // A site can change its decision until the run ends. A node that has failed has not decided against the run.
        bool isUnable = record.Kind == RunKind.Training && record.Unable?.Contains(site.Identity.Name) == true;
        Subject subject = site.SubjectOf(run);
        subject = record.End is null || isUnable ? subject with { HasAccepted = true, IsExcluded = false } : subject;
        if (!site.Identity.May(Operation.FetchModel, subject))
        {
            string name = site.Identity.Name;
            return Refuse(403, Reasons.NotInCohort, record.Failures?.TryGetValue(name, out NodeFailure failure) == true
                ? $"{name} was not in run {run} at its end. Earlier, {failure.Describe()}."
                : $"{name} has declined run {run}, or has not approved it.");
        }

        if (record.End is not { } end)
        {
            return Refuse(409, Reasons.NoResult, $"Run {run} has not ended.");
        }

        if (!end.Delivers || runs.Journal().Last(run) is not { } last)
        {
            return RefuseWithoutModel(run);
        }

        return runs.Deleted(run) ?? (isUnable || HasTrained(run, last) || WasUnableToTrain(run)
            ? null
            : Refuse(403, Reasons.NotInCohort, $"Run {run} has used no update or sum of {site.Identity.Name}."));
    }

    public static Problem RefuseWithoutModel(string run) =>
        Refuse(410, Reasons.RunEnded, $"Run {run} has ended without a model.");

    private static Problem Refuse(int status, string reason, string detail) => new(status, reason, detail, Retryable: false);

    private bool WasUnableToTrain(string run) =>
        runs.Store.Steering.FleetOf(run)?.Sites.GetValueOrDefault(site.Identity.Client!.Value.Value)
            is { LacksMemory: true } or { LacksExamples: true } or { Limit.Layers: not null };

    private bool HasTrained(string run, RoundRecord last)
    {
        // Under client-level privacy, the answer must not reveal whose updates have counted.
        if (last.Privacy is not null)
        {
            return true;
        }

        return ParticipationBook.LastCountedOf(runs.Journal(), run, site.Identity.Client!.Value).Value > 0;
    }
}
