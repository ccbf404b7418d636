namespace FedActors.Simulation.Chaos;

/// <summary>Watches a run, or all runs of its cluster, from outside and reports the invariants that it breaks.</summary>
internal abstract class WorldChecker(SimulatedRun run, Action<Violation> report)
{
    protected SimulatedRun Run => run;

    protected SimulatedCluster Cluster => run.Cluster;

    protected RunOptions Options => run.Options;

    public static IReadOnlyList<WorldChecker> All(SimulatedCluster cluster, Action<Violation> report) => !cluster.HasConcurrentRuns
        ? OfRun(cluster.FirstRun, report)
        :
        [
            new IsolationChecker(cluster, report), new SlotChecker(cluster, report), new SharedBudgetChecker(cluster, report),
            .. cluster.Runs.SelectMany(run => OfRun(run, found => report(found with { Detail = $"run {run.Name}: {found.Detail}" }))),
        ];

    /// <summary>Looks at the world after its end.</summary>
    public virtual void Finish()
    {
    }

    /// <summary>Reports a broken invariant.</summary>
    /// <param name="detail">What was found and what should have been.</param>
    /// <returns>Whether it holds.</returns>
    protected bool Require(string invariant, bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless detail)
    {
        if (!holds)
        {
            report(new Violation(invariant, detail.ToString()));
        }

        return holds;
    }

    private static WorldChecker[] OfRun(SimulatedRun run, Action<Violation> report) => run.Task.Computation?.Source is ChaosComputation computation ?
    [
        new CommitChecker(run, report), new LeaderChecker(run, report), new ResultChecker(run, computation, report),
        new ModelChecker(run, report), new BoundsChecker(run, report),
    ] :
    [
        new CommitChecker(run, report), new LeaderChecker(run, report), new CountingChecker(run, report), new SumChecker(run, report),
        new ModelChecker(run, report), new BoundsChecker(run, report), new ChargeChecker(run, report), new LateUpdateChecker(run, report),
    ];
}

internal sealed record Violation(string Invariant, string Detail);

/// <summary>No inbox overflowed, no process failed, update bodies did not pile up, and no process outlives its client.</summary>
internal sealed class BoundsChecker : WorldChecker
{
    public BoundsChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report) => run.Observed += (process, _, _) => Require(
            "bounded-queues", process.UpdateStore.Count <= UpdateStore.BodiesPerClientMax * run.Task.Centres,
            $"{process.UpdateStore.Count} update bodies wait for {run.Task.Centres} centres");

    public override void Finish()
    {
        Require("no-actor-fails", Cluster.Failure is null, $"{Cluster.Failure!.GetType().Name}: {Cluster.Failure.Message}");
        Require("bounded-queues", Cluster.Loop.Overflows == 0, $"{Cluster.Loop.Overflows} inputs found an inbox full");
        foreach (SiteClient process in Run.Clients)
        {
            Require("stopped-means-gone", process.Machine.Phase != ClientPhase.Stopped, $"{process.Client} {process.Incarnation} has stopped and is still there");
        }
    }
}

/// <summary>The model of a committed round is in the store for as long as the store promises to keep it.</summary>
internal sealed class ModelChecker : WorldChecker
{
    public ModelChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report) => run.Journal.Answered += (_, record, _, outcome) =>
        {
            // An older one that is asked about again, late, may have made room for younger ones.
            if (outcome == CommitOutcome.Committed && record.Round.Value == run.Journal.LastRound)
            {
                RequireModel(record);
            }
        };

    public override void Finish()
    {
        // A rule that starts from the last change has the initial model kept too, which takes a place.
        int kept = Run.ModelsKept - (Options.Rule is { StartsFromLastChange: true } ? 1 : 0);
        foreach (RoundRecord record in Run.Journal.ReadDisk().TakeLast(kept))
        {
            RequireModel(record);
        }
    }

    private void RequireModel(RoundRecord record) => Require(
        "committed-model-is-there", Run.Models.Find(record.NextModel) is not null,
        $"round {record.Round} is committed; its model {record.NextModel.Short} is not in the store");
}

/// <summary>
/// No model is released without its charge: every committed private round names a ledger entry of its own, later than those of the rounds
/// before, and says what all entries up to it cost together.
/// </summary>
internal sealed class ChargeChecker(SimulatedRun run, Action<Violation> report) : WorldChecker(run, report)
{
    private const double Tolerance = 1e-9;

    public override void Finish()
    {
        if (Options.Privacy is not { } privacy)
        {
            return;
        }

        IReadOnlyList<PrivacyDraw> draws = Cluster.Store.Ledger.Of(privacy.Population);
        long last = 0;
        foreach (RoundRecord record in Run.Journal.ReadDisk())
        {
            PrivacyCharge? charge = record.Privacy;
            if (!Require("release-is-charged", charge is not null, $"round {record.Round} is committed and says nothing of its cost")
                || !Require(
                    "release-is-charged", charge!.LedgerVersion > last && Cluster.Store.Ledger.Covers(record),
                    $"round {record.Round} names entry {charge.LedgerVersion} of {draws.Count}; the round before named {last}"))
            {
                return;
            }

            last = charge.LedgerVersion;
            double epsilon = new PrivacyLedger(privacy, Options.CohortSize, record.RunId, [.. draws.Take((int)last)]).Budget.Epsilon;
            Require(
                "charge-is-right", Math.Abs(epsilon - charge.Epsilon) <= Tolerance && charge.Epsilon <= privacy.EpsilonMax,
                $"round {record.Round} says epsilon {charge.Epsilon}; the {last} entries up to it cost {epsilon}, allowed are {privacy.EpsilonMax}");
        }
    }
}
