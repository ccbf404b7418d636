using System.Diagnostics;

namespace FedActors.Cli.Demo;

/// <summary>
/// Runs the demo: four nodes begin a run, a concurrent run starts, a fifth node joins, a node and then the leader are killed,
/// and both runs continue. Disposal stops all processes.
/// </summary>
internal sealed class DemoRun(string output, DemoBoard board) : IDisposable
{
    public const string ModelFile = "model.safetensors";

    private const string Seed = LocalFederation.SeedName, Straggler = "node-d", Fifth = "node-e", Victim = "node-c";
    private static readonly string[] First = ["node-a", "node-b", Victim, Straggler];

    // Timeouts that prevent the demo from stalling on a slow machine.
    private static readonly TimeSpan JoiningMax = TimeSpan.FromSeconds(6), MissingMax = TimeSpan.FromSeconds(5),
        Look = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(30), StopMax = TimeSpan.FromSeconds(3);

    // The minimum training time before the demo stops the runs. It is not a time budget in the runs' settings, because on a
    // slow machine such a budget could expire before the seed node has restarted.
    public static readonly TimeSpan TrainingMin = TimeSpan.FromSeconds(18);
    private static readonly TimeSpan ContinuingMax = TimeSpan.FromSeconds(90);

    private readonly TemporaryFederation _federation = new("demo", output, DemoFederation.FirstSettings, [.. First, Fifth]);

    private LocalProcesses Processes => field ??= new(_federation.Local, Hear) { StopMax = StopMax, Format = null };

    /// <summary>Each site's share of the first run's data and work.</summary>
    public IReadOnlyList<SiteShare>? Participation { get; private set; }

    public string ModelPath => Path.Combine(output, ModelFile);

    public string Execute(CancellationToken stop)
    {
        board.Say($"starting a seed node at {_federation.Address} and four nodes of different sizes: {First.Length + 1} "
            + "processes over mutual TLS, with a private certificate authority");
        Processes.Start(Seed);
        Array.ForEach(First, StartNode);
        board.Say($"demo: {Straggler} is a straggler, slowed down on purpose; run.deadline = auto shortens its tasks");

        SiteKit kit = SiteKit.Load(
            OperatorReader.Read(ConfigurationLoader.Load(Path.Combine(_federation.Local.OperatorKit, "operator.conf"), [])).Kit);
        using var transport = new PeerTransport(new SiteCredentials(kit));
        var seeds = new SeedClient(transport, [_federation.Address]);
        using (new ClusterWatch(seeds, board))
        {
            Until(() => board.First.Round > 0 || board.First.Ended.IsCompleted, TimeSpan.MaxValue, stop);
            long began = Stopwatch.GetTimestamp();
            board.Say($"demo: starting run {board.Second.Name} alongside run {board.First.Name}, as with fedactors start --now");
            Ask(() => seeds.StartNowAsync(DemoFederation.SecondSettings, stop), stop);
            board.Say($"demo: starting {Fifth} while the runs continue");
            StartNode(Fifth);
            Until(() => Site(Fifth) is { Counted: > 0, Cluster: "up" } && board.Second.Round > 0, JoiningMax, stop);

            board.Say($"demo: killing {Victim} with kill -9");
            board.Kill(Victim);
            Processes.Kill(Victim);
            Until(() => Site(Victim).Cluster == "away", MissingMax, stop);

            board.Say($"demo: killing {Seed}, the leader, with kill -9 and restarting it, as a service manager would");
            Processes.Kill(Seed);
            board.KillSeed();
            Processes.Start(Seed);
            Until(() => board.Studies.All(run => run.RoundsAfterKill > 0 || run.Ended.IsCompleted), ContinuingMax, stop);
            Until(() => false, TrainingMin - Stopwatch.GetElapsedTime(began), stop);
        }

        foreach (DemoStudy study in board.Studies)
        {
            RequireSurvived(study, seeds, stop);
            Ask(() => seeds.WishAsync(study.Name, RunWish.Stop, stop), stop);
        }

        Until(() => board.Studies.All(study => study.Ended.IsCompleted), StartMax, stop);
        if (board.Studies.FirstOrDefault(study => !study.Ended.IsCompleted || study.HasFailed) is { } unended)
        {
            throw new DemoFailedException($"run {unended.Name} did not stop when requested. The logs are in {output}.");
        }

        Participation = Ask(() => seeds.CentresAsync(board.First.Name, stop), stop).Participation;
        ModelPlace place = Ask(() => seeds.ModelAsync(board.First.Name, cancellation: stop), stop);
        seeds.ExportAsync(place, ModelPath).GetAwaiter().GetResult();
        ClusterCard.OfAsync(seeds, place).GetAwaiter().GetResult().CopyTo(ModelPath, ModelPath);
        return board.First.Ended.GetAwaiter().GetResult();
    }

    public void Dispose()
    {
        Processes.Dispose();
        _federation.Dispose();
    }

    private DemoSite Site(string name) => board.Sites.Single(site => site.Name == name);

    private void StartNode(string name)
    {
        board.Start(name);
        Processes.Start(name, name == Straggler ? ["node.emulate.speed=150", "node.training-slots=2"] : []);
    }

    private void Hear(string process, JsonElement line)
    {
        if (process == Seed)
        {
            board.HearSeed(line);
        }
        else
        {
            board.HearNode(process, line);
        }
    }

    /// <summary>Waits for a condition or a timeout. Fails if a process exits without having been killed by the demo.</summary>
    private void Until(Func<bool> happened, TimeSpan most, CancellationToken stop)
    {
        for (TimeSpan waited = TimeSpan.Zero; waited < most && !happened(); waited += Look)
        {
            stop.WaitHandle.WaitOne(Look);
            stop.ThrowIfCancellationRequested();
            if (Processes.FindFailure() is { } failure)
            {
                throw new DemoFailedException(failure);
            }
        }
    }

    /// <summary>Reads the store to verify that a run has not lost any rounds and has resumed training.</summary>
    private void RequireSurvived(DemoStudy study, SeedClient seeds, CancellationToken stop)
    {
        int round = Math.Max(1, study.BeforeKill?.Round ?? 1);
        IReadOnlyList<Network.Admin.RoundRow> stored = Ask(() => seeds.RoundsAsync(study.Name, round, 1, stop), stop);
        if (study.WhyNotSurvived(stored is [var found] ? found.Model : null) is { } reason)
        {
            throw new DemoFailedException(
                $"run {study.Name} did not survive the loss of a node and the seed node: {reason}. The logs are in {output}.");
        }
    }

    /// <summary>Retries a request until the seed node answers, because it may still be starting.</summary>
    private static TAnswer Ask<TAnswer>(Func<Task<TAnswer>> question, CancellationToken stop)
    {
        for (TimeSpan waited = TimeSpan.Zero; ; waited += Look)
        {
            try
            {
                return question().GetAwaiter().GetResult();
            }
            catch (NoSeedException) when (waited < StartMax)
            {
                stop.WaitHandle.WaitOne(Look);
            }
        }
    }
}

/// <summary>Polls the demo's seed node for the members of the Akka.NET cluster, as <c>fedactors status</c> does.</summary>
internal sealed class ClusterWatch : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    private readonly CancellationTokenSource _over = new();
    private readonly Task _asking;

    public ClusterWatch(SeedClient seeds, DemoBoard board) => _asking = Task.Run(async () =>
    {
        while (!_over.IsCancellationRequested)
        {
            try
            {
                board.SeeCluster((await seeds.StatusAsync(_over.Token)).Cluster ?? []);
            }
            catch (Exception error) when (error is ProblemException or NoSeedException || _over.IsCancellationRequested)
            {
                // The seed node is starting or was killed. Keep the last known members.
            }

            await Task.Delay(Pause, _over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    });

    public void Dispose()
    {
        _over.Cancel();
        _asking.GetAwaiter().GetResult();
        _over.Dispose();
    }
}
