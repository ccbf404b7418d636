using FedActors.Learning.Processes;

namespace FedActors.Node.Lanes;

/// <summary>Trains with the code that a run has brought. Its files are extracted only for as long as the step lasts.</summary>
internal sealed class CodeStep(NodeContext node, RunBrief brief, SiteRun part) : IDisposable
{
    private static readonly TimeSpan CheckAgain = TimeSpan.FromMilliseconds(500);

    private readonly BroughtCode _code = part.Code!;
    private readonly string _folder = node.Lane.PathOf("running-code", node.Site.Options);
    private readonly CancellationTokenSource _abandoned = new();

    /// <inheritdoc cref="NodeHost.RunOnce"/>
    public (HostExit? Exit, SiteScores? Scores) Run(NodeOptions options, HostedRun run)
    {
        try
        {
            NodeContext lane = node with { Options = Extract(options), StartCode = Start };
            return NodeHost.RunOnce(lane, Start(lane.Options), new SingleRunGate(part), run);
        }
        catch (Exception) when (_abandoned.IsCancellationRequested)
        {
            return default;
        }
        catch (MalformedInputException error) when (error.Data[typeof(TrainerProcesses)] is TrainerException cause)
        {
            Keep(cause.Details);
            Decline($"the trainer failed to start: {cause.Kind.Describe()}");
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

    private NodeOptions Extract(NodeOptions options)
    {
        // A killed node leaves its files behind.
        DeleteFiles();
        string files = Path.Combine(Directory.CreateDirectory(_folder).FullName, "files");
        _code.Archive.ExtractTo(files);
        FederationOptions own = options.Federation;
        ModelOptions model = _code.Archive.Over(own.Model, files);
        if (model.Trained.Count > 0)
        {
            model = model with { From = new(Path.GetFullPath(Path.Combine(_folder, "first.safetensors"))) };
            node.Exit.FetchFirstModel(part.Run, model.From.Path, node.Stop.Token);
        }

        TrainerOptions trainer = own.Trainer with
        {
            CarriedFolder = files, Python = _code.Requirements.Python ?? own.Trainer.Python, RunEnded = _abandoned.Token,
        };
        return options with { Federation = own with { Model = model, Trainer = trainer } };
    }

    private NodeTask Start(NodeOptions options)
    {
        if (!part.IsAccepted)
        {
            _abandoned.Cancel();
            throw new OperationCanceledException();
        }

        using var started = new CancellationTokenSource();
        Task watching = Task.WhenAll(AbandonAsync(IsWithdrawn, started.Token), AbandonAsync(HasMovedOnAsync, started.Token));
        try
        {
            NodeTask task = NodeTask.Create(options, node.Number);
            string line = $"the run's code {_code.Archive.Digest} has started, with {options.Federation.Trainer.Sandbox.Summary}";
            var names = new MetricNames(_code.Archive, name => node.Log.Event(LogLevel.Warning, "trainer-trouble",
                SafeText.Line($"the metric \"{name}\" is withheld, because its name is not in the run's code")));
            return UntrustedTrainer.Guard(task, names, Keep, kind => Decline($"training fails every time: {kind}")) with
            {
                Code = new(part.Description!.Method.Code!, []),
                DataLines = [.. task.DataLines.Except([$"{task.Code}"]).Select(SafeText.Line), line],
            };
        }
        finally
        {
            started.Cancel();
            watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        }
    }

    /// <summary>Code that hangs at its start has no session yet, so nothing else would end it.</summary>
    private async Task AbandonAsync(Func<CancellationToken, Task<bool>> isOver, CancellationToken started)
    {
        do
        {
            await Task.Delay(CheckAgain, started);
        }
        while (!await isOver(started));

        await _abandoned.CancelAsync();
    }

    private Task<bool> IsWithdrawn(CancellationToken _) => Task.FromResult(!part.IsAccepted || node.Stop.IsRequested);

    private async Task<bool> HasMovedOnAsync(CancellationToken started) =>
        await node.Exit.AskAsync(brief.Version, started) is { } next && (next.Run, next.Stage) != (brief.Run, brief.Stage);

    private void Decline(string why) => node.Decline(part, new(DeclineCause.Misfit, $"{why}. {UntrustedTrainer.Release}", why));

    private void Keep(string details)
    {
        try
        {
            node.Site.Failures.Keep(part.Run, details.Replace(Path.GetFullPath(Path.Combine(_folder, "files/")), ""));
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
