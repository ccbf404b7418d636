namespace FedActors.Simulation.Chaos;

/// <summary>Formats a simulated world and its events as text, for replaying a single random seed.</summary>
internal static class ChaosText
{
    public static string Of(ChaosWorld world)
    {
        ClusterOptions cluster = world.Cluster;
        if (world.Learning is { } learning)
        {
            return string.Join('\n', DescribeLearning(cluster, learning.Data, learning.Task.InitialModel.Dimension));
        }

        string title = $"seed {world.Seed}: {world.Centres} sites, {world.Seeds} seed nodes";
        IEnumerable<string> runs = world.Computation is { } computation
            ? [$"{title}, a computation of {world.RoundsAfterHealing} rounds, {(computation.IsMasked ? "masked" : "not masked")}"]
            : world.Concurrent.Count == 0
            ? [$"{title}, {Rounds(cluster.Run)}", $"  {Learning(cluster.Run, world.Strategy)}"]
            :
            [
                $"{title}, {world.Concurrent.Count + 1} runs, {cluster.TrainingSlots} training slots at each site",
                .. Run(cluster.Run, world.Strategy, TimeSpan.Zero),
                .. world.Concurrent.SelectMany(setup => Run(setup.Run, setup.Task.Strategy, setup.StartsAt)),
            ];
        IEnumerable<string> lines =
        [
            .. runs,
            .. world.Computation?.Core is [_, ..] core ? [$"  in every sum: {string.Join(", ", core)}"] : (string[])[],
            $"  network: latency {cluster.Network.Latency.TotalMilliseconds:0.#} ms, loss {cluster.Network.Loss:0.00}, " +
                $"duplication {cluster.Network.Duplication:0.00}, reordering {cluster.Network.Reorder:0.00}, " +
                $"queue {cluster.Network.Queue.TotalSeconds:0.#} s",
            $"  machines: {cluster.Devices.Compute.Median:0} examples/s {cluster.Devices.Compute.Distribution}, dropout rate "
            + $"{cluster.Vanish.Probability:0.00}; journal: share of unknown outcomes {cluster.Journal.UnknownShare:0.00}",
            $"  store: latency {cluster.Store.Latency.TotalMilliseconds:0.#} ms, share of late requests "
            + $"{cluster.Store.LateShare:0.00}, clock rate {cluster.Store.ClockRate:0.00}; seed nodes' clocks: offset "
            + $"{cluster.Clocks.OffsetMax.TotalSeconds:0} s, drift {cluster.Clocks.DriftMax:0.00}; lease "
            + $"{cluster.Leadership.TimeToLive.TotalSeconds:0.0} s",
            $"  faults for {world.FaultSpan.TotalSeconds:0} s, after which {world.RoundsAfterHealing} rounds must be committed "
            + $"within {world.LivenessLimit.TotalSeconds:0} s:",
            .. cluster.Faults.Select(fault => $"    {fault}"),
        ];
        return string.Join('\n', lines);
    }

    /// <summary>Reports each subsequent event in the cluster as one line of text.</summary>
    public static void Narrate(SimulatedCluster cluster, Action<string> narrate)
    {
        foreach (SimulatedRun run in cluster.Runs)
        {
            string name = cluster.HasConcurrentRuns ? $"{run.Name}, " : "";
            run.Observed += (process, _, happened) =>
                narrate($"{At(cluster)}  {name}aggregator {process.Number} of {process.Seed.Host.Name}: {Tell(happened)}");
            run.FollowUps?.Ended += (process, end) => narrate($"{At(cluster)}  aggregator {process.Number}: follow-up: {end}");
        }

        cluster.SeedObserved += (seed, happened) => narrate($"{At(cluster)}  {seed.Self.Name}: {Tell(happened)}");
        cluster.FaultStruck += fault => narrate($"{At(cluster)}  fault: {Tell(fault)}");
    }

    public static string At(SimulatedCluster cluster) => $"{cluster.Loop.Microseconds / 1e6,10:0.000} s";

    private static IEnumerable<string> DescribeLearning(ClusterOptions cluster, UnlikeSites data, int parameters) =>
    [
        $"seed {data.Seed}: {data.Sites} sites, automatic training of {parameters} parameters, "
            + (cluster.Run.HidesUpdates ? "masked" : "not masked"),
        data.Holder is { } holder ? $"  only site {holder} holds the last class" : "  the classes overlap",
        .. cluster.Devices.Sites.SelectMany(site => site.Value.Machine.ListChanges()
            .Select(change => $"  site {site.Key} {(change.IsUp ? "joins" : "dies")} at {change.At.TotalSeconds} s")),
        .. cluster.Devices.Sites.Where(site => site.Value.Machine.Upload is not null)
            .Select(site => $"  site {site.Key} uploads {site.Value.Machine.Upload} bytes/s"),
        .. cluster.Faults.Select(fault => $"    {fault}"),
    ];

    private static string Tell(LeadershipEvent happened) => happened switch
    {
        LeadershipEvent.Led led => $"leads in epoch {led.Epoch}",
        LeadershipEvent.SteppedDown down => $"stepped down in epoch {down.Epoch}: {down.Reason}",
        LeadershipEvent.Followed followed => $"follows {followed.Leader.Name} in epoch {followed.Epoch}",
        LeadershipEvent.LeaderLost lost => $"lost the leader of epoch {lost.Epoch}: {lost.Reason}",
        LeadershipEvent.StoreLost lost => $"lost its connection to the store: {lost.Reason}",
        LeadershipEvent.StoreBack => "reconnected to the store",
        LeadershipEvent.Waits waits => $"will not claim the lease for {waits.Wait.TotalSeconds:0.#} s: {waits.Reason}",
        _ => happened.ToString(),
    };

    private static string Tell(RunEvent happened) => happened switch
    {
        RunEvent.RoundStarted { Plan: { IsRegrouping: true } plan } => $"round {plan.Round} changes the sites to "
            + string.Join(' ', plan.Attendance!.Cohort.Select(seat => $"{seat.Client.Value}/{seat.Stride}")),
        RunEvent.FollowUpAnswered answered => $"{answered.Client} answered a follow-up",
        RunEvent.RoundStarted started => $"round {started.Plan.Round} attempt {started.Plan.Attempt} selects "
            + $"{string.Join(' ', started.Plan.Slots.Select(slot => $"{slot.Client.Value}{slot.Incarnation}"))}",
        RunEvent.RoundCommitted committed =>
            $"round {committed.Record.Round} committed with {committed.Record.Accepted.Count} updates",
        RunEvent.RoundFailed failed => $"round {failed.Round} attempt {failed.Attempt} failed: {failed.Reason}",
        RunEvent.SlotEnded ended => $"slot {ended.Key.Slot} ({ended.Client}): {ended.Outcome} {ended.Detail}",
        RunEvent.MemberJoined joined => $"{joined.Client} {joined.Incarnation} joined; {joined.Members} sites",
        RunEvent.MemberSilent silent => $"{silent.Client} is silent, and awaited for {silent.Patience.TotalSeconds:0.#} s",
        RunEvent.MemberHeard heard => $"{heard.Client} responds again",
        RunEvent.MemberLeft left => $"{left.Client} {left.Incarnation} left: {left.Reason}; {left.Members} sites",
        RunEvent.WaitingForMembers { Missing: { } missing } => $"waiting for {string.Join(", ", missing)}",
        RunEvent.WaitingForMembers waiting => $"waiting: {waiting.Members} sites available, {waiting.Needed} needed",
        RunEvent.ClientsInvited invited => $"{invited.Plan.Slots.Count} sites were selected for version {invited.Plan.Round}",
        RunEvent.UpdateLate late => $"late update from {late.Client} for {late.Key}: {(late.Counted ? "counted" : "refused")}",
        _ => happened.ToString(),
    };
    private static string Tell(Fault fault)
    {
        string target =
            fault.Kind.StrikesCentre() || fault.Kind.StrikesSeed() || fault.Kind.StrikesRun() ? $" of {fault.Target}" : "";
        return $"{fault.Kind}{target}{(fault.Kind.IsFinal() ? "" : $" for {fault.Duration.TotalSeconds:0.###} s")}";
    }

    private static string[] Run(RunOptions run, Strategy strategy, TimeSpan startsAt) =>
    [
        $"  {run.RunId} from {startsAt.TotalSeconds:0.###} s: {Rounds(run)}",
        $"    {Learning(run, strategy)}; privacy population: {run.Privacy?.Population ?? "none"}" +
            (run.RoundsMax == int.MaxValue ? "" : $"; {run.RoundsMax} rounds"),
    ];

    private static string Rounds(RunOptions run) =>
        $"cohort {run.CohortSize} x {run.OverSelection:0.##}, quorum {run.UploadsMin}, deadline {run.Deadline.TotalSeconds:0.#} s, " +
        $"late updates: {run.Late}, rule: {run.Rule?.Name ?? "mean"}, encryption: {run.Encryption?.Kind.ToString() ?? "none"}" +
        Show(run.Versions);

    private static string Learning(RunOptions run, Strategy strategy) =>
        $"strategy: {strategy.Name}; updates: {Show(run.Local.Compression)}; models: {Show(run.Download)}";

    private static string Show(VersionOptions? versions) => versions is null ? ""
        : $"; versions of {versions.BufferSize}{(versions.Mixes ? $" model, alpha {versions.MixingRate:0.##}" : " updates")}, " +
            $"staleness at most {versions.StalenessMax}";

    private static string Show(UpdateCompression compression) => compression == UpdateCompression.None
        ? "float32"
        : $"{compression.Values}{(compression.TopShare < 1 ? $", top {compression.TopShare}" : "")}{(compression.Rotation ? ", rotated" : "")}{(compression.ErrorFeedback ? ", error feedback" : "")}";
}
