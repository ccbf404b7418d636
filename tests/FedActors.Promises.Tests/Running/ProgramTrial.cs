using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Promises.Tests.Running;

/// <summary>Simulates a run as a C# program does.</summary>
internal static class ProgramTrial
{
    public static Run Start(Kind kind, TrialPlan plan)
    {
        IEnumerable<Site> sites = plan.Problem.Sites.Select(rows => plan.Script(SiteSources.Create(plan.Problem, rows)));
        SimulatedFederation federation = plan.ListLeaderDeaths().Aggregate(
            new SimulatedFederation(sites) { Logger = NullLogger.Instance }, (changed, round) => changed.KillLeader(round));
        Job job = plan.Settings.Aggregate(
            kind.CreateJob(plan.Problem) with { Rounds = plan.Rounds }, (changed, each) => changed.With(each.Name, each.Value));
        return federation.StartAsync(job, TestContext.Current.CancellationToken).GetAwaiter().GetResult();
    }
}
