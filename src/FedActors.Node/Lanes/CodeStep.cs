using FedActors.Learning.Processes;

namespace FedActors.Node.Lanes;

/// <summary>Trains with the code that a run has brought. Its files are extracted only for as long as the step lasts.</summary>
internal sealed class CodeStep(NodeContext node, RunBrief brief, SiteRun part) : IDisposable
{
    private static readonly TimeSpan CheckAgain = TimeSpan.FromMilliseconds(500), FetchAgain = TimeSpan.FromMilliseconds(200);

    // The time for the last evaluation and the code after the loop, once the run has ended or the node is stopping.
    private static readonly TimeSpan AfterRunMax = TimeSpan.FromMinutes(5), AfterStopMax = TimeSpan.FromSeconds(5);

    private readonly BroughtCode _code = part.Code!;
    private readonly string _folder = Path.GetFullPath(node.Lane.PathOf("running-code", node.Site.Options));
    private readonly CancellationTokenSource _abandoned = new();
    private readonly TaskCompletionSource _runEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private string Files => Path.Combine(_folder, "files");

    private MetricNames Names => field ??= new(_code.Archive, name => node.Log.Event(LogLevel.Warning, "trainer-trouble",
        SafeText.Line($"the metric \"{name}\" is withheld: its name is not in the run's code, or the run has too many names")));

    /// <inheritdoc cref="NodeHost.RunOnce"/>
    public (HostExit? Exit, SiteScores? Scores) Run(NodeOptions options, HostedRun run)
    {
        TimeSpan silenceMax = options.Federation.Trainer.SilenceMax;
        try
        {
            NodeContext lane = node with { Options = Extract(options), StartCode = Start };
            HostedRun hosted = run with { Ending = () => _runEnded.TrySetResult(), Misfit = OfMisfit };
            return Watched(() => NodeHost.RunOnce(lane, Start(lane.Options), new SingleRunGate(part), hosted),
                done => UntilAsync(() => Task.FromResult(!part.IsAccepted), done),
                done => AfterAsync(_runEnded.Task, silenceMax < AfterRunMax ? silenceMax : AfterRunMax, done),
                done => AfterAsync(node.Stop.Requested, AfterStopMax, done));
        }
        catch (Exception) when (_abandoned.IsCancellationRequested)
        {
            return default;
        }
        catch (MalformedInputException error) when (error.Data[typeof(TrainerProcesses)] is TrainerException cause)
        {
            Decline("the trainer failed to start", cause);
            return default;
        }
        catch (MalformedInputException error)
        {
            Keep(error.Message);
            throw;
        }
    }

    public void Dispose()
    {
        _abandoned.Dispose();
        DeleteFiles();
    }

    private static async Task UntilAsync(Func<Task<bool>> isOver, CancellationToken done)
    {
        do
        {
            await Task.Delay(CheckAgain, done);
        }
        while (!await isOver());
    }

    private static async Task AfterAsync(Task happened, TimeSpan delay, CancellationToken done)
    {
        await happened.WaitAsync(done);
        await Task.Delay(delay, done);
    }

    /// <summary>Terminates the code if one of the watches completes before the work does.</summary>
    private T Watched<T>(Func<T> work, params Func<CancellationToken, Task>[] watches)
    {
        using var done = new CancellationTokenSource();
        Task watching = Task.WhenAll(watches.Select(async watch =>
        {
            await watch(done.Token);
            await _abandoned.CancelAsync();
        }));
        try
        {
            return work();
        }
        finally
        {
            done.Cancel();
            watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        }
    }

    private NodeOptions Extract(NodeOptions options)
    {
        // A killed node leaves its files behind.
        DeleteFiles();
        Directory.CreateDirectory(_folder);
        _code.Archive.ExtractTo(Files);
        FederationOptions own = options.Federation;
        TrainerOptions trainer = own.Trainer with
        {
            CarriedFolder = Files, Python = _code.Requirements.Python ?? own.Trainer.Python, RunEnded = _abandoned.Token,
            FetchFirstModel = FetchFirstModel,
        };
        LocalTraining local = own.Run.Local with { BatchSize = part.Description!.Method.BatchSize };
        own = own with { Run = own.Run with { Local = local } };
        return options with { Federation = own with { Model = _code.Archive.Over(own.Model, Files), Trainer = trainer } };
    }

    private StartingModel FetchFirstModel()
    {
        // Every sandbox can read the code's folder, and no archive can have a file that is named for its own digest.
        string path = Path.Combine(Files, $"{_code.Archive.Digest}.safetensors");
        while (!File.Exists(path))
        {
            try
            {
                node.Exit.FetchFirstModel(part.Run, path, _abandoned.Token);
            }
            catch (IOException error) when (error.InnerException
                is NoSeedException or ProblemException { Problem: { Retryable: true } or { Status: 404 } })
            {
                // A leader announces training just before it stores the initial model.
                node.Exit.Warn("first-model", $"waiting for the initial model of run {part.Run}: {error.Message}");
                Task.Delay(FetchAgain, _abandoned.Token).GetAwaiter().GetResult();
            }
        }

        return new(path);
    }

    private NodeTask Start(NodeOptions options)
    {
        if (!part.IsAccepted)
        {
            _abandoned.Cancel();
            throw new OperationCanceledException();
        }

        // Code that hangs at its start has no session yet, which would report the end of the run.
        NodeTask task = Watched(() => NodeTask.Create(options, node.Number),
            done => node.Stop.Requested.WaitAsync(done), done => UntilAsync(() => HasMovedOnAsync(done), done));
        string line = $"the run's code {_code.Archive.Digest} has started, with {options.Federation.Trainer.Sandbox.Summary}";
        return UntrustedTrainer.Guard(task, Names, Keep, cause => Decline("training fails every time", cause)) with
        {
            Code = new(part.Description!.Method.Code!, []),
            DataLines = [.. task.DataLines.Except([$"{task.Code}"]).Select(SafeText.Line), line],
        };
    }

    private async Task<bool> HasMovedOnAsync(CancellationToken done) =>
        await node.Exit.AskAsync(brief.Version, done) is { } next && (next.Run, next.Stage) != (brief.Run, brief.Stage);

    /// <summary>The same code would fail again, but the site can repair its sandbox.</summary>
    private void Decline(string what, TrainerException cause)
    {
        if (part.IsAccepted)
        {
            Keep(cause.Details);
            string why = $"{what}: {cause.Kind.Describe()}";
            node.Decline(part, cause.Kind == TrainerFailure.Sandbox ? new(DeclineCause.Unavailable, why, cause.Message)
                : new(DeclineCause.Misfit, $"{why}. {UntrustedTrainer.Release}", why) { IsLasting = true });
        }
    }

    private RunRefusal OfMisfit(RunRefusal usual)
    {
        Keep(usual.ForSite);
        string why = usual.ForOperator == RunRefusal.NeedsSchema ? usual.ForOperator : TrainerFailure.Model.Describe();
        return usual with { ForOperator = $"{why}. {UntrustedTrainer.Release}", IsLasting = true };
    }

    private void Keep(string details)
    {
        // Leaving the run terminates the code, and that must not replace the reason for leaving.
        if (!part.IsAccepted)
        {
            return;
        }

        try
        {
            node.Site.Failures.Keep(part.Run, details.Replace($"{Files}{Path.DirectorySeparatorChar}", ""));
            node.Exit.Warn("trainer-trouble", $"the code of run {part.Run} has failed: `fedactors site failure {part.Run} --kit "
                + $"{Path.GetFullPath(node.Options.Kit)}` shows the details");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            node.Exit.Warn("trainer-trouble", $"the error of run {part.Run} could not be stored: {error.Message}");
        }
    }

    private void DeleteFiles()
    {
        if (Directory.Exists(_folder))
        {
            NodeLane.Tidy(node.Log, () => Directory.Delete(_folder, recursive: true));
        }
    }
}
