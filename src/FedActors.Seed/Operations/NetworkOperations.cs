using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>Restarts and delivers a network that is trained in rounds, without knowing anything about its data.</summary>
internal sealed class NetworkOperations : IRunOperations
{
    public bool Handles(FederationOptions run) => run.Kind.TrainsInRounds;

    public FederationOptions ChangeSites(SeedView view, RunRestart restart)
    {
        if (restart.Order.With is not { } added)
        {
            throw restart.Refuse("it trains a model, so --without only ends a wait for that site after the first round. "
                + "To continue with fewer sites, use `fedactors resume --members-min N`.");
        }

        // The new run must not begin before the added sites are ready, or wait for a site that has gone.
        (FederationOptions run, SiteRoster roster) = (restart.Options, restart.Roster);
        IReadOnlyList<string> excluded = view.Catalog.RecordOf(run.Name)?.Excluded ?? [];
        int sites = roster.Connected.Except(roster.Revoked).Except(excluded).Union(added).Count();
        return run with
        {
            Model = run.Model with { Whole = null }, Run = run.Run with { MembersMin = Math.Max(sites, run.Run.UploadsMin) },
        };
    }

    public RunReport? FindReport(SeedView view, FederationOptions run) => TrainingReport.Find(view, run, summary => summary);

    public (OutgoingModel? File, Problem? Problem) FindModelFile(SeedView view, ModelOrder request)
    {
        ModelCard Describe(ModelCard known) => view.Catalog.FindOptions(request.Run) is not { } run ? known
            : RunCard.Describe(run) with
            {
                RunId = known.RunId, Round = known.Round, Partial = known.Partial,
                NeedsSiteStatistics = known.NeedsSiteStatistics,
            };
        return TrainedModelFile.Find(view, request, Describe);
    }
}
