namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that runs with a shared privacy budget execute one at a time, and that the total cost of their released models stays
/// within that budget. The cost is computed from the journals, independently of the ledger.
/// </summary>
internal sealed class SharedBudgetChecker : WorldChecker
{
    private const double Tolerance = 1e-9;

    public SharedBudgetChecker(SimulatedCluster cluster, Action<Violation> report)
        : base(cluster.FirstRun, report)
    {
        HashSet<SimulatedRun> started = [];
        foreach (SimulatedRun run in cluster.Runs.Where(run => run.Options.Privacy is not null))
        {
            run.Observed += (_, _, happened) =>
            {
                if (happened is RunEvent.RoundStarted)
                {
                    started.Add(run);
                    SimulatedRun? holder = EarlierRunsOfPopulation(run).FirstOrDefault(other =>
                        other.End is null && (started.Contains(other) || other.DesiredState != RunWish.Stop));
                    Require("population-takes-turns", holder is null, $"run {run.Name} started a round before run "
                        + $"{holder!.Name} had ended, although they share a privacy population");
                }
            };
        }
    }

    public override void Finish()
    {
        foreach (SimulatedRun run in Cluster.Runs)
        {
            SimulatedRun[] earlier = [.. EarlierRunsOfPopulation(run)];
            if (run.Options.Privacy is not { } privacy || earlier.Length == 0 || run.Journal.LastRound == 0)
            {
                continue;
            }

            double spent = privacy.CreateAccountant().Epsilon(
                [.. earlier.Append(run).Where(each => each.Journal.LastRound > 0).Select(ReleasesOf)], privacy.Delta);
            Require(
                "shared-budget-holds", spent <= privacy.EpsilonMax + Tolerance,
                $"run {run.Name} and the runs before it have spent epsilon {spent}, but the budget is {privacy.EpsilonMax}");
        }
    }

    private static PrivacyEvent.SampledGaussian ReleasesOf(SimulatedRun run) =>
        run.Options.Privacy!.Releases(run.Options.CohortSize, run.Journal.LastRound);

    private IEnumerable<SimulatedRun> EarlierRunsOfPopulation(SimulatedRun run) => Cluster.Runs.Take(run.Index)
        .Where(other => other.Options.Privacy is { } privacy && privacy.Population == run.Options.Privacy?.Population);
}
