namespace FedActors.Simulation.Chaos;

/// <summary>The base class for checkers, which observe one run or all runs of a cluster and report violated invariants.</summary>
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

    /// <summary>An automatic run chooses its own server steps, so its outcome is judged instead of its arithmetic.</summary>
    public static IReadOnlyList<WorldChecker> ForLearning(SimulatedRun run, UnlikeSites data, Action<Violation> report) =>
    [
        new CommitChecker(run, report), new LeaderChecker(run, report), new BoundsChecker(run, report),
        new UnmaskingChecker(run, report), new OutcomeChecker(run, data, report),
    ];

    /// <summary>Runs the final checks after the simulation has ended.</summary>
    public virtual void Finish()
    {
    }

    /// <summary>Reports a violation unless the invariant holds.</summary>
    /// <param name="detail">What was found and what was expected.</param>
    /// <returns>Whether the invariant holds.</returns>
    protected bool Require(string invariant, bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless detail)
    {
        if (!holds)
        {
            report(new Violation(invariant, detail.ToString()));
        }

        return holds;
    }

    private static WorldChecker[] OfRun(SimulatedRun run, Action<Violation> report) => run.Task.Computation is { } computation ?
    [
        new CommitChecker(run, report), new LeaderChecker(run, report),
        CheckSums(run, computation.Source, report),
        new ModelChecker(run, report), new BoundsChecker(run, report),
    ] :
    [
        new CommitChecker(run, report), new LeaderChecker(run, report), new CountingChecker(run, report),
        run.Options.AdaptsRing ? new NarrowSumChecker(run, report) : new SumChecker(run, report),
        new ModelChecker(run, report), new BoundsChecker(run, report), new ChargeChecker(run, report), new LateUpdateChecker(run, report),
        new UnmaskingChecker(run, report),
    ];

    private static WorldChecker CheckSums(SimulatedRun run, IQuerySource source, Action<Violation> report) => source switch
    {
        ChangingComputation changing => new ConsentChecker(run, changing, report),
        ChaosComputation { HasSeries: true } series => new FollowUpChecker(run, series, report),
        _ => new ResultChecker(run, (ChaosComputation)source, report),
    };
}

internal sealed record Violation(string Invariant, string Detail);

/// <summary>
/// Checks that no inbox overflowed, no process failed, update bodies did not accumulate, and no site process remained after its
/// client had stopped.
/// </summary>
internal sealed class BoundsChecker : WorldChecker
{
    public BoundsChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report) => run.Observed += (process, _, _) => Require(
            "bounded-queues", process.UpdateStore.Count <= UpdateStore.BodiesPerClientMax * run.Task.Centres,
            $"{process.UpdateStore.Count} updates are stored, which exceeds the limit for {run.Task.Centres} sites");

    public override void Finish()
    {
        Require("no-actor-fails", Cluster.Failure is null, $"{Cluster.Failure!.GetType().Name}: {Cluster.Failure.Message}");
        Require("bounded-queues", Cluster.Loop.Overflows == 0, $"{Cluster.Loop.Overflows} messages arrived at a full actor "
            + $"mailbox");
        foreach (SiteClient process in Run.Clients)
        {
            Require("stopped-means-gone", process.Machine.Phase != ClientPhase.Stopped, $"{process.Client} "
                + $"{process.Incarnation} has stopped but its process still exists");
        }
    }
}

/// <summary>Checks that the model of a committed round stays in the store for the whole retention period.</summary>
internal sealed class ModelChecker : WorldChecker
{
    public ModelChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report) => run.Journal.Answered += (_, record, _, outcome) =>
        {
            // Check only the last round. If an older round is confirmed again late, its model may already have been evicted.
            if (outcome == CommitOutcome.Committed && record.Round.Value == run.Journal.LastRound)
            {
                RequireModel(record);
            }
        };

    public override void Finish()
    {
        // If the robust aggregation rule starts from the model's previous change, the store also retains the initial model,
        // which leaves room for one fewer recent model.
        int kept = Run.ModelsKept - (Options.Rule is { StartsFromLastChange: true } ? 1 : 0);
        foreach (RoundRecord record in Run.Journal.ReadDisk().TakeLast(kept))
        {
            RequireModel(record);
        }
    }

    private void RequireModel(RoundRecord record) => Require(
        "committed-model-is-there", Run.Models.Find(record.NextModel) is not null,
        $"round {record.Round} is committed, but its model {record.NextModel.Short} is not in the store");
}

/// <summary>
/// Checks that no model is released without its privacy cost being recorded. Every committed round with differential privacy
/// must refer to a separate ledger entry, and that entry must follow the entries of earlier rounds. The round's record must
/// also state the correct total cost up to that entry.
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
            if (!Require("release-is-charged", charge is not null, $"round {record.Round} is committed without a privacy charge")
                || !Require(
                    "release-is-charged", charge!.LedgerVersion > last && Cluster.Store.Ledger.Covers(record),
                    $"round {record.Round} references ledger entry {charge.LedgerVersion} of {draws.Count}; the previous round "
                    + $"referenced entry {last}"))
            {
                return;
            }

            last = charge.LedgerVersion;
            double epsilon = new PrivacyLedger(privacy, Options.CohortSize, record.RunId, [.. draws.Take((int)last)]).Budget.Epsilon;
            Require(
                "charge-is-right", Math.Abs(epsilon - charge.Epsilon) <= Tolerance && charge.Epsilon <= privacy.EpsilonMax,
                $"round {record.Round} states epsilon {charge.Epsilon}; the first {last} ledger entries cost {epsilon}, and the "
                + $"limit is {privacy.EpsilonMax}");
        }
    }
}
