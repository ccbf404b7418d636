using System.Security.Cryptography;
using FedActors.Analyses.SavedModels.Inference;

namespace FedActors.Sites.Delivery;

/// <summary>
/// Fetches the final models of the runs that the site has joined, one at a time and in the background. The site's folders say
/// what is owed, so a restarted node continues. See decision 75. Thread-safe.
/// </summary>
internal sealed class ModelDelivery(SiteContext site, SiteExit exit, BackgroundWork background, ILogger log)
{
    private static readonly TimeSpan PauseFirst = TimeSpan.FromMilliseconds(250), PauseMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PauseMaxAfterFailure = TimeSpan.FromMinutes(30);

    private readonly Lock _gate = new();
    // The sites of a local federation share a process. More models at once than cores would only add to its memory.
    private static readonly SemaphoreSlim Cores = new(Environment.ProcessorCount);

    private readonly ModelFolders _folders = new(site.Options.State);
    private readonly ModelLog _lines = new(site, log);
    private readonly SemaphoreSlim _fetching = new(1), _building = new(1);
    private readonly Dictionary<string, (CancellationTokenSource Cancellation, Task Work)> _open = [];
    private readonly TaskCompletionSource _finishing = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Continues the work that an earlier process has left.</summary>
    public void Resume() => _lines.Guard(() => Collect(
        from folder in _folders.List()
        where folder.Record.Stage is ModelStage.Awaited or ModelStage.Received
        select folder.IsPending ? folder : _lines.TrySave(folder, folder.Record with { Problem = null })));

    /// <summary>Records that the site has joined a run, and stops asking for that run's models.</summary>
    /// <returns>The folders to <see cref="Collect"/> when the site's part is over.</returns>
    public IReadOnlyList<ModelFolder> Expect(SiteRun part)
    {
        var record = new ModelRecord(part.Run, ModelStage.Awaited, site.Time.GetUtcNow())
        {
            Data = part.Description?.Data, SharesHoldOut = part.Description?.Data.SharesHoldOut == true,
            Study = part.Description?.Study, IsCombinable = part.IsCombinable, Columns = part.Description?.Data.Table,
            Predecessor = part.Description?.Predecessor, Stride = part.Data?.Study is { Stride: > 1 } own ? own.Stride : null,
            Strategy = part.Description?.Method.Strategy,
        };
        List<ModelFolder> expected = [];
        using Lock.Scope turn = _gate.EnterScope();
        foreach (string? analysis in record.Study?.ListModels() ?? [null])
        {
            _lines.Guard(() =>
            {
                ModelFolder folder = _folders.Choose(record with { Analysis = analysis });
                _ = _open.GetValueOrDefault(folder.Root).Cancellation?.CancelAsync();
                expected.Add(_lines.TrySave(folder, folder.Record));
            });
        }

        return expected;
    }

    public void Collect(IEnumerable<ModelFolder> folders, Task? after = null)
    {
        using Lock.Scope turn = _gate.EnterScope();
        foreach (string done in _open.Keys.Where(root => _open[root].Work.IsCompleted).ToArray())
        {
            _open.Remove(done);
        }

        // A stop leaves the open work to the node's next start.
        foreach (ModelFolder folder in background.Stopping.IsCancellationRequested ? [] : folders)
        {
            var cancellation = new CancellationTokenSource();
            _open[folder.Root] = (cancellation, background.Add(Task.Run(() => DeliverAsync(folder, after, cancellation.Token))));
        }
    }

    /// <summary>Asks once more for each missing model. The task completes when the received ones are complete.</summary>
    public Task FinishAsync()
    {
        _finishing.TrySetResult();
        return _gate.Read(() => Task.WhenAll(_open.Values.Select(each => each.Work)));
    }

    private async Task DeliverAsync(ModelFolder folder, Task? after, CancellationToken rejoined)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(rejoined, background.Stopping);
        CancellationToken cancellation = either.Token;
        await (after ?? Task.CompletedTask).WaitAsync(cancellation);
        ModelFolder? received = folder.Record.Stage == ModelStage.Awaited ? await AwaitAsync(folder, cancellation) : folder;
        if (received?.Record.Stage != ModelStage.Received)
        {
            return;
        }

        await _building.WaitAsync(cancellation);
        try
        {
            _lines.ReportComplete(await BuildAsync(received, cancellation));
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            string cause = error is OutOfMemoryException ? "the node needs more memory" : error.Message.TrimEnd('.');
            _lines.ReportProblem(received, LogLevel.Warning, "This site's model could not be built or stored: "
                + $"{cause}. The node tries again at its next start.");
        }
        finally
        {
            _building.Release();
        }
    }

    private async Task<ModelFolder> BuildAsync(ModelFolder received, CancellationToken cancellation)
    {
        await Cores.WaitAsync(cancellation);
        try
        {
            return await BackgroundWork.OnOwnThread(() => new SiteModelWork(site, received).Run(cancellation));
        }
        finally
        {
            Cores.Release();
        }
    }

    /// <summary>Returns null if this process gets no new model.</summary>
    private async Task<ModelFolder?> AwaitAsync(ModelFolder folder, CancellationToken cancellation)
    {
        bool isLogged = false;
        for (TimeSpan pause = PauseFirst; ; pause *= 2)
        {
            (bool isLastTry, TimeSpan pauseMax) = (_finishing.Task.IsCompleted, PauseMax);
            await _fetching.WaitAsync(cancellation);
            try
            {
                isLogged = isLogged || exit.RecordModelRequest(folder.Record);
                if (isLogged)
                {
                    return await FetchAsync(folder, cancellation);
                }
            }
            catch (ProblemException error) when (error.Problem is { Retryable: false, Reason: not Reasons.NoResult })
            {
                _lines.ReportRefusal(folder, error.Problem);
                return null;
            }
            catch (Exception error) when (error is ProblemException or NoSeedException)
            {
                log.Event(LogLevel.Debug, ModelLog.Event, $"run {folder.Record.Run} has no model yet: {error.Message}");
            }
            catch (Exception error) when (!cancellation.IsCancellationRequested)
            {
                // Each further try may download the whole file.
                pauseMax = PauseMaxAfterFailure;
                folder = _lines.ReportProblem(folder, LogLevel.Warning,
                    $"The model could not be fetched or stored: {error.Message.TrimEnd('.')}. The node tries again.");
            }
            finally
            {
                _fetching.Release();
            }

            if (isLastTry)
            {
                return null;
            }

            pause = pause < pauseMax ? pause : pauseMax;
            await Task.WhenAny(_finishing.Task, Task.Delay(pause, site.Time, cancellation));
        }
    }

    private async Task<ModelFolder?> FetchAsync(ModelFolder folder, CancellationToken cancellation)
    {
        ModelRecord record = folder.Record;
        string download = Path.Combine(Directory.CreateDirectory(folder.Root).FullName, "download");
        try
        {
            await exit.FetchFinalModelAsync(record, download, _folders.Space, cancellation);
            string digest = Identify(download);

            // A run can be reopened and end again without another round.
            bool isKnown = _folders.List().Any(other =>
                (other.Record.Run, other.Record.Digest) == (record.Run, digest) && other.FindModel() is not null);
            using Lock.Scope turn = _gate.EnterScope();
            cancellation.ThrowIfCancellationRequested();
            if (isKnown)
            {
                Directory.Delete(folder.Root, recursive: true);
                return null;
            }

            var choice = PersonalChoice.Make(site, record, download);
            folder = folder with { Record = choice.Apply(record) };
            if (choice.File is { } personal)
            {
                _folders.Space.RequireRoom(new FileInfo(personal).Length);
                ResultFiles.Copy(personal, folder.ModelFile);
            }

            DurableFile.Move(download, folder.GlobalFile);
            ModelStage stage = folder.Record.IsCombinable ? ModelStage.Received : ModelStage.Complete;
            ModelFolder received = folder.Save(folder.Record with { Stage = stage, Digest = digest });
            _lines.ReportReceived(received);
            return received;
        }
        finally
        {
            DurableFile.Discard(download);
        }
    }

    /// <exception cref="MalformedInputException">The file is no model.</exception>
    private static string Identify(string path)
    {
        using FileStream file = File.OpenRead(SavedModel.Open(path).Path);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }
}
