namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that runs are isolated: a site trains each task only for the run that sent it, no sum includes an update from another
/// run, and a journal holds only its own run's records. <see cref="SumChecker"/> covers masked updates.
/// </summary>
internal sealed class IsolationChecker : WorldChecker
{
    private const string Invariant = "runs-are-isolated";

    // For each update digest, a bit mask of the runs that produced that update. Several bits may be set, because compressed
    // updates of two runs can be identical.
    private readonly Dictionary<Sha256Digest, ulong> _trainedFor = [];

    public IsolationChecker(SimulatedCluster cluster, Action<Violation> report)
        : base(cluster.FirstRun, report)
    {
        foreach (SimulatedRun run in cluster.Runs)
        {
            ulong bit = 1UL << run.Index;
            run.Trained += (site, task, _, update) =>
            {
                _trainedFor[update.Note.Body] = _trainedFor.GetValueOrDefault(update.Note.Body) | bit;
                Require(Invariant, task.RunSeed == run.Options.Seed,
                    $"{site} executed a task in run {run.Name}, but the task belongs to another run");
            };
            run.Folded += (_, order, _) => Require(
                Invariant, !_trainedFor.TryGetValue(order.Body, out ulong runs) || (runs & bit) != 0,
                $"round {order.Into} of run {run.Name} includes an update that {order.Client} trained for run {FirstOf(runs)}");
        }
    }

    public override void Finish()
    {
        foreach (SimulatedRun run in Cluster.Runs)
        {
            RoundRecord? foreign = run.Journal.ReadDisk().FirstOrDefault(record => record.RunId != run.Name);
            Require(
                Invariant, foreign is null, $"the journal of run {run.Name} holds round {foreign!.Round} of run {foreign.RunId}");
        }
    }

    private string FirstOf(ulong runs) => Cluster.Runs[(int)ulong.TrailingZeroCount(runs)].Name;
}
