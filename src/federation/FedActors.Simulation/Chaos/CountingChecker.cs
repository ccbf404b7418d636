namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks how updates are counted. Each client's work for a round is counted at most once, either in that round or in a later
/// round within the staleness limit. Every counted client was selected, and the quorum was met. No update's weight exceeds what
/// its site reported, and in an asynchronous run the weight matches the update's staleness.
/// </summary>
internal sealed class CountingChecker(SimulatedRun run, Action<Violation> report) : WorldChecker(run, report)
{
    private readonly Dictionary<(int Round, int Attempt), IReadOnlyList<ClientId>> _cohorts = [];

    public override void Finish()
    {
        var counted = new Dictionary<(int Round, int Client), int>();
        foreach (RoundRecord record in Run.Journal.ReadDisk())
        {
            _cohorts[(record.Round.Value, record.Attempt)] = record.Cohort;
            foreach (AcceptedUpdate update in record.Accepted)
            {
                (int Round, int Client) work = (update.TrainedFor.Value, update.Client.Value);
                Require(
                    "counted-once", counted.TryAdd(work, record.Round.Value),
                    $"the work of {update.Client} for round {work.Round} was counted in both round {counted[work]} and round "
                    + $"{record.Round}");
                CheckBelongs(record, update);
            }

            foreach (AcceptedUpdate update in record.Accepted)
            {
                CheckWeight(record, update);
            }

            CheckQuorum(record);
        }
    }

    private static bool IsOwn(RoundRecord record, AcceptedUpdate update) => update.Key.Round == record.Round && update.Key.Attempt == record.Attempt;

    private void CheckQuorum(RoundRecord record)
    {
        // A record may state another quorum only if an operator has set it.
        int wanted = record.Pacing is { } pacing
            && Cluster.Options.Steering.Any(steer => steer.Change.UploadsMin == pacing.UploadsMin)
            ? pacing.UploadsMin : Options.UploadsMin;
        int quorum = Options.Privacy is null ? wanted : Math.Min(Options.UploadsMin, record.Cohort.Count);
        int found = Options.Versions is null ? record.Accepted.Count(update => IsOwn(record, update)) : record.Accepted.Count;
        Require("quorum", found >= quorum, $"round {record.Round} was committed with {found} on-time updates; the quorum is "
            + $"{quorum}");
        Require(
            "buffer", Options.Versions is not { } versions || found <= versions.BufferSize,
            $"version {record.Round} contains {found} updates, but its buffer has room for only {Options.Versions!.BufferSize}");
    }

    /// <summary>
    /// Checks that no update claims more examples than its site announced, and that its weight matches its example count. An
    /// update carried over from an earlier round may have a lower weight.
    /// </summary>
    private void CheckWeight(RoundRecord record, AcceptedUpdate update)
    {
        long announced = Run.Task.ExamplesOf(update.Client), whole = record.Privacy is null && Options.Rule is null ? Run.Task.Strategy.WeightOf(Math.Min(update.Examples, Options.Encryption?.WeightMax ?? long.MaxValue)) : 1;
        bool isWhole = IsOwn(record, update);
        if (Options.Versions is { } versions)
        {
            (whole, isWhole) = (versions.WeightOf(record.Round.Value - update.TrainedFor.Value, Options.Encryption?.WeightMax ?? VersionOptions.FullWeight), true);
        }

        bool isAsAnnounced = update.Examples <= announced && update.Examples >= 1;
        Require(
            "examples-as-announced", isAsAnnounced,
            $"round {record.Round}: {update.Client} is counted with {update.Examples} examples, but it announced {announced}");
        Require(
            "weight-as-examples", !isAsAnnounced || (update.Weight >= 1 && update.Weight <= whole && (!isWhole || update.Weight == whole)),
            $"round {record.Round}: the update of {update.Client} ({update.Key}, {update.Examples} examples) has weight "
            + $"{update.Weight}; the full weight is {whole}");
    }

    private void CheckBelongs(RoundRecord record, AcceptedUpdate update)
    {
        // The cohorts of failed attempts are not recorded, so they cannot be checked.
        Require(
            "only-asked-clients",
            !_cohorts.TryGetValue((update.Key.Round.Value, update.Key.Attempt), out IReadOnlyList<ClientId>? cohort)
                || (update.Key.Slot < cohort.Count && cohort[update.Key.Slot] == update.Client),
            $"round {record.Round} counts {update.Client} for {update.Key}, but that site was not given that task");
        int staleness = record.Round.Value - update.TrainedFor.Value, most = update.HandedIn is null ? Options.LatenessMax : Options.Versions!.StalenessMax;
        bool isPlain = IsOwn(record, update) && update.HandedIn is null;
        Require(
            "in-its-own-round", isPlain || (most > 0 && staleness >= 0 && staleness <= most),
            $"round {record.Round} aggregates an update that {update.Client} trained for round {update.TrainedFor}; the "
            + $"maximum staleness is {most} rounds");
    }
}
