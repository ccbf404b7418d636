using System.Diagnostics;

namespace FedActors.Cli.Demo;

/// <summary>Starts and kills the demo's processes, and follows their run as an operator would. Disposal ends them.</summary>
internal sealed class DemoCluster : IDisposable
{
    public const string Seed = LocalFederation.SeedName;

    // The timeout only makes a stuck demo fail. The story never continues without its event.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(150), EventTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(20), SignalDelay = TimeSpan.FromSeconds(1);

    private readonly TemporaryFederation _federation;
    private readonly LocalProcesses _processes;
    private readonly string _model;
    private readonly DemoFolder _folder;
    private readonly DemoDisplay _display;
    private readonly CancellationToken _stop;
    private bool _mayEnd;
    private volatile string? _endDetail;

    public DemoCluster(string model, DemoFolder folder, DemoDisplay display, CancellationToken stop)
    {
        (_model, _folder, _display, _stop) = (model, folder, display, stop);
        _federation = new(DemoFederation.Run, folder.Root, run: "", [.. DemoSite.All.Select(site => site.Name)]);
        _processes = new(_federation.Local, Hear) { Abort = stop, StopMax = TimeSpan.Zero, Format = null };
        Connection = ClusterConnection.OpenKit(_federation.Local.OperatorKit, Terminal.Errors);
    }

    public ClusterConnection Connection { get; }

    /// <summary>The run's status at the last event; null before the first.</summary>
    public RunStatus? Run { get; private set; }

    public int Round => Run?.Committed ?? 0;

    public void StartSeed() => _processes.Start(Seed, DemoFederation.RunSettings(_model));

    public void Start(DemoSite site) => _processes.Start(site.Name, DemoFederation.NodeSettings(site, _folder));

    public void Kill(string process) => _processes.Kill(process);

    /// <returns>The reason for the end, as the seed node logs it.</returns>
    public string StopRun()
    {
        _mayEnd = true;
        Await("the run to stop", seed => seed.WishAsync(DemoFederation.Run, RunWish.Stop, _stop));
        string? end = Await("the run to end", () => _endDetail, detail => detail is not null && Run is { Phase: RunPhase.Ended });
        Await("the sites' scores", seed => seed.CentresAsync(DemoFederation.Run, _stop), scores => !scores.IsScoring);
        return end!;
    }

    /// <summary>Repeats a request until the seed node gives an answer that shows the event.</summary>
    public T Await<T>(string what, Func<SeedClient, Task<T>> request, Func<T, bool>? hasHappened = null) =>
        Await(what, () => Connection.AskAny(request), hasHappened);

    /// <param name="what">The event, as the words after "waiting for".</param>
    /// <exception cref="DemoFailedException">A process or the run has ended by itself, or the event does not happen.</exception>
    public T Await<T>(string what, Func<T> observe, Func<T, bool>? hasHappened = null)
    {
        var waited = Stopwatch.StartNew();
        for (bool isAnnounced = false; waited.Elapsed < EventTimeout; _stop.WaitHandle.WaitOne(Interval))
        {
            RequireRunning();
            _display.ShowProgress($"round {Round,3}  waiting for {what}; Ctrl-C stops");
            try
            {
                if (Refresh() && observe() is var answer && hasHappened?.Invoke(answer) != false)
                {
                    return answer;
                }
            }
            catch (ProblemException error) when (error.Problem.Reason == Reasons.UnknownBlob)
            {
                // The rounds have outrun the download of a model. The next pass asks for the current one.
            }
            catch (Exception error) when (Reply.Classify(error) is ReplyKind.Retryable)
            {
                // The seed node is starting, or has exited, which the next pass reports.
            }

            // The visitor may pause the run on the dashboard.
            (Run is { Phase: RunPhase.Paused } ? waited.Stop : (Action)waited.Start)();
            if (!isAnnounced && waited.Elapsed > QuietWait)
            {
                isAnnounced = true;
                _display.Say($"           (still waiting for {what})");
            }
        }

        throw Failure($"the demo waited {EventTimeout.TotalMinutes:0} minutes in vain for {what}");
    }

    public TimelineView ReadTimeline()
    {
        string address = $"sqlite:{Path.Combine(_federation.Local.KitOf(Seed), "store")}";
        using FederationStore store = StoreFactory.Open(Options.Store(address), new StoreOptions { ReadOnly = true });
        return StoredTimeline.Read(store, DemoFederation.Run);
    }

    public DemoFailedException Failure(string reason) => new($"{reason}. The logs are in {_folder.Root}.");

    public void Dispose()
    {
        _processes.Dispose();
        Connection.Dispose();
        _federation.Dispose();
    }

    private void Hear(string process, JsonElement entry)
    {
        if (process == Seed && entry.TryGetProperty("event", out JsonElement name) && name.ValueEquals("run-ended")
            && entry.TryGetProperty("detail", out JsonElement detail))
        {
            _endDetail ??= detail.GetString();
        }
    }

    /// <returns>Whether the seed node leads the run.</returns>
    private bool Refresh()
    {
        RunStatus? run = Connection.AskAny(seed => seed.StatusAsync(_stop)).Run;
        Run = run?.Committed >= Round ? run : Run;
        return run is { Phase: RunPhase.Ended } && (run.IsFailing || !_mayEnd)
            ? throw Failure($"run {run.RunId} did not reach the end of the demo, because {run.Detail}")
            : run is not null;
    }

    private void RequireRunning()
    {
        // After Ctrl-C, a child may exit before this process has handled the signal.
        if (_processes.FindFailure() is { } failure && !_stop.WaitHandle.WaitOne(SignalDelay))
        {
            throw new DemoFailedException(failure);
        }

        _stop.ThrowIfCancellationRequested();
    }
}
