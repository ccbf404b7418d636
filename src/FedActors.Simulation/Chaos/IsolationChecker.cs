namespace FedActors.Simulation.Chaos;

/// <summary>
/// No data of one run is counted in another: a site trains for a run only that run's tasks, a sum takes no update that was
/// trained for another run, and a journal holds only its own run's records. <see cref="SumChecker"/> covers masked updates.
/// </summary>
internal sealed class IsolationChecker : WorldChecker
{
    private const string Invariant = "runs-are-isolated";

    // For each body, one bit for each run that produced it: compressed updates of two runs can be equal.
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
                Require(Invariant, task.RunSeed == run.Options.Seed, $"{site} trained a task of another run for run {run.Name}");
            };
            run.Folded += (_, order, _) => Require(
                Invariant, !_trainedFor.TryGetValue(order.Body, out ulong runs) || (runs & bit) != 0,
                $"run {run.Name} added an update of {order.Client} to round {order.Into} that was trained for run {FirstOf(runs)}");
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
