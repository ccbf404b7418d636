using FedActors.Learning.Processes;

namespace FedActors.Sites.Steps;

/// <summary>Trains with the code that a run has brought. Its files are extracted only for as long as the step lasts.</summary>
internal sealed class CodeTraining(RunGuard run) : IRunningCode, IDisposable
{
    private static readonly TimeSpan FetchAgain = TimeSpan.FromMilliseconds(200);

    // The time for the last evaluation and the code after the loop, once the run has ended or the node is stopping.
    private static readonly TimeSpan AfterRunMax = TimeSpan.FromMinutes(5), AfterStopMax = TimeSpan.FromSeconds(5);

    private readonly SiteRun _part = run.Part;
    private readonly BroughtCode _code = run.Part.Code!;
    private readonly string _folder = Path.GetFullPath(run.Host.Lane.PathOf("running-code", run.Node.Site.Options));
    private readonly TaskCompletionSource _runEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Terminates the code. It is never disposed: it has no timer, and a late check may still cancel it.
    private readonly CancellationTokenSource _abandoned = new();

    private string Files => Path.Combine(_folder, "files");

    private MetricNames Names => field ??= new(_code.Archive, name => run.Log.Event(LogLevel.Warning, "trainer-trouble",
        SafeText.Line($"the metric \"{name}\" is withheld: its name is not in the run's code, or the run has too many names")));

    /// <inheritdoc cref="StepSessions.RunAsync"/>
    public async Task<SiteScores?> RunAsync(string step, NodeOptions options, SessionTerms terms)
    {
        using var done = new CancellationTokenSource();
        TimeSpan silenceMax = options.Federation.Trainer.SilenceMax;
        _ = AbandonAfterAsync(_runEnded.Task, silenceMax < AfterRunMax ? silenceMax : AfterRunMax, done.Token);
        _ = AbandonAfterAsync(run.Host.Stopping.WhenCancelled(done.Token), AfterStopMax, done.Token);
        run.Checking += AbandonIfWithdrawn;
        try
        {
            NodeOptions own = Extract(options);
            var plan = new SessionPlan(step, own, new SessionWork.Training(await StartAsync(own)))
            {
                HasServed = run.History.HasServed, HasOwnBase = true,
            };
            return await StepSessions.RunAsync(run, plan, terms with { Code = this });
        }
        catch (Exception) when (_abandoned.IsCancellationRequested)
        {
            return null;
        }
        catch (MalformedInputException error) when (error.Data[typeof(TrainerProcesses)] is TrainerException cause)
        {
            DeclineStart(cause);
            return null;
        }
        catch (MalformedInputException error)
        {
            Keep(error.Message);
            throw;
        }
        finally
        {
            run.Checking -= AbandonIfWithdrawn;
            await done.CancelAsync();
        }
    }

    public async Task<NodeTask> StartAsync(NodeOptions options)
    {
        AbandonIfWithdrawn();
        _abandoned.Token.ThrowIfCancellationRequested();
        Task<NodeTask> starting = BackgroundWork.OnOwnThread(() => NodeTask.Create(options, run.Node.Tasks.Number));

        // Code that hangs at its start has no session yet, which would report the end of the run.
        using (IStepWatch watch = run.Host.WatchSteps())
        using (run.Host.Stopping.Register(_abandoned.Cancel))
        {
            if (await Task.WhenAny(starting, watch.Superseded) != starting)
            {
                await _abandoned.CancelAsync();
            }
        }

        NodeTask task = await starting;
        string line = $"the run's code {_code.Archive.Digest} has started, with {options.Federation.Trainer.Sandbox.Summary}";
        return UntrustedTrainer.Guard(task, Names, Keep, cause => Decline("training fails every time", cause)) with
        {
            Code = new(_part.Description!.Method.Code!, []),
            DataLines = [.. task.DataLines.Except([$"{task.Code}"]).Select(SafeText.Line), line],
        };
    }

    public void OnRunEnded() => _runEnded.TrySetResult();

    public RunRefusal Conceal(RunRefusal misfit)
    {
        Keep(misfit.ForSite);
        string why = misfit.ForOperator == RunRefusal.NeedsSchema ? misfit.ForOperator : TrainerFailure.Model.Describe();
        return misfit with { ForOperator = $"{why}. {UntrustedTrainer.Release}", IsLasting = true };
    }

    public void Dispose() => DeleteFiles();

    private async Task AbandonAfterAsync(Task happened, TimeSpan delay, CancellationToken done)
    {
        await happened.WaitAsync(done);
        await Task.Delay(delay, run.Node.Site.Time, done);
        await _abandoned.CancelAsync();
    }

    private void AbandonIfWithdrawn()
    {
        if (!_part.IsAccepted)
        {
            _abandoned.Cancel();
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
        LocalTraining local = own.Run.Local with { BatchSize = _part.Description!.Method.BatchSize };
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
                SiteExit.Wait(run.Exit.FetchFirstModelAsync(_part.Run, path, _abandoned.Token));
            }
            catch (IOException error) when (error.InnerException
                is NoSeedException or ProblemException { Problem: { Retryable: true } or { Status: 404 } })
            {
                // A leader announces training just before it stores the initial model.
                run.Exit.Warn("first-model", $"waiting for the initial model of run {_part.Run}: {error.Message}");
                SiteExit.Wait(Task.Delay(FetchAgain, run.Node.Site.Time, _abandoned.Token));
            }
        }

        return new(path);
    }

    private void DeclineStart(TrainerException cause)
    {
        if (cause.Kind != TrainerFailure.Memory || !_part.IsAccepted)
        {
            Decline("the trainer failed to start", cause);
            return;
        }

        Keep(cause.Details);
        run.Withdraw(_part, RunRefusal.OfStart(cause));
        run.AwaitModel();
    }

    /// <summary>The same code would fail again, but the site can repair its sandbox or find more memory.</summary>
    private void Decline(string what, TrainerException cause)
    {
        if (!_part.IsAccepted)
        {
            return;
        }

        Keep(cause.Details);
        string why = $"{what}: {cause.Kind.Describe()}";
        run.Withdraw(_part, cause.Kind switch
        {
            TrainerFailure.Memory => RunRefusal.OfFailure(NodeFailure.Memory) with { ForSite = why },
            TrainerFailure.Sandbox => new(DeclineCause.Unavailable, why, cause.Message),
            _ => new(DeclineCause.Misfit, $"{why}. {UntrustedTrainer.Release}", why) { IsLasting = true },
        });
    }

    private void Keep(string details)
    {
        // Leaving the run terminates the code, and that must not replace the reason for leaving.
        if (!_part.IsAccepted)
        {
            return;
        }

        try
        {
            run.Node.Site.Failures.Keep(_part.Run, details.Replace($"{Files}{Path.DirectorySeparatorChar}", ""));
            run.Exit.Warn("trainer-trouble", $"the code of run {_part.Run} has failed: `fedactors site failure {_part.Run} --kit "
                + $"{Path.GetFullPath(run.Node.Options.Kit)}` shows the details");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            run.Exit.Warn("trainer-trouble", $"the error of run {_part.Run} could not be stored: {error.Message}");
        }
    }

    private void DeleteFiles()
    {
        if (Directory.Exists(_folder))
        {
            NodeLane.Tidy(run.Log, () => Directory.Delete(_folder, recursive: true));
        }
    }
}
