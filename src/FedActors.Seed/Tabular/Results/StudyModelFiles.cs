using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SiteModels;

namespace FedActors.Seed.Tabular.Results;

/// <summary>Writes the file of a model that a study has fitted.</summary>
/// <param name="view">The view of the caller.</param>
internal sealed class StudyModelFiles(SeedView view)
{
    private readonly PeerIdentity _caller = view.Caller.Identity;

    public (OutgoingModel?, Problem?) Find(ModelOrder request)
    {
        if (request.IsFinal)
        {
            return FindForSite(request.Run, request.Analysis);
        }

        _ = view.Model(request.Run, request.Round, site: null, out Problem? problem);
        return problem?.Reason == Reasons.NoResult && request.Round is null ? FindFitted(request.Run) : (null, problem);
    }

    private (OutgoingModel?, Problem?) FindForSite(string run, string? analysis)
    {
        bool seesResults = _caller.May(Operation.FetchResult, view.SubjectOf(run, _caller));
        if (new StudyResults(view).Find(run) is not (var result, { Plan: { } plan })
            || DeliveredModel.Write(run, plan, result, analysis, _caller.Name, seesResults) is not { } file)
        {
            return (null, FinalModelAccess.RefuseWithoutModel(run));
        }

        return (new OutgoingModel(file), null);
    }

    /// <summary>Trees and regressions are results, which fewer sites may fetch than a run's models.</summary>
    private (OutgoingModel?, Problem?) FindFitted(string run)
    {
        if (!_caller.May(Operation.Audit) && !_caller.May(Operation.FetchResult, view.SubjectOf(run, _caller)))
        {
            return OutgoingModel.Refuse(403, Reasons.WrongRole, $"{_caller.Name} may not fetch the results of run {run}.");
        }

        using JsonDocument? stored = new StudyResults(view).Fetch(run, out Problem? problem);
        if (stored?.Deserialize(StoredStudyJson.Default.StoredStudy) is not (var result, var facts))
        {
            return (null, problem);
        }

        byte[][] models = StudyModels.Find(result) is { } trees ? [trees.ToBytes()]
            : [.. FittedModelFile.Models(facts.Plan ?? new StudyPlan([]), result, facts.Run).Select(FittedModelFile.Write)];
        return models is [var only] ? (new OutgoingModel(only), null) : OutgoingModel.Refuse(
            409, Reasons.NoResult, $"Run {run} has fitted {models.Length} models. See `fedactors results --to DIR`.");
    }
}
