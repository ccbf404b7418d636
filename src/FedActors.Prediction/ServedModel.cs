using Microsoft.Extensions.Logging;

namespace FedActors.Serving;

/// <summary>
/// Serves the model in a file. It polls for a new one, because file system events miss changed links and network shares.
/// </summary>
internal sealed class ServedModel<TRow> : IFederatedModel<TRow>, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly Func<FederatedModel, FederatedModel> _prepare;
    private readonly ILogger _log;
    private readonly ITimer? _timer;
    private readonly Lock _reloading = new();
    private volatile FederatedModel? _current;
    private string _problem;
    private FileStamp? _seen;
    private (FileStamp? Stamp, string Problem) _reported;

    // The number of looks at the file since it was refused.
    private int _looks;
    private FileState _state;

    /// <param name="watch">The clock for reloading; null to read the file only once.</param>
    public ServedModel(string path, Func<FederatedModel, FederatedModel> prepare, TimeProvider? watch, ILogger log)
    {
        (_path, _prepare, _log, _problem) = (path, prepare, log, $"{path} does not exist.");
        if (watch is null)
        {
            _current = Read();
            return;
        }

        Reload();
        if (_seen is null)
        {
            log.LogWarning("{Path} does not exist yet. Its model will be served when it appears.", path);
        }

        _timer = watch.CreateTimer(_ => Reload(), null, Interval, Interval);
    }

    private enum FileState { Unread, Refused, Served }

    public FederatedModel? Current => _current;

    private FederatedModel Model => _current ?? throw new InvalidModelException($"There is no model to serve yet: {_problem}");

    public Prediction Predict(TRow row) => Model.Predict(row);

    public IReadOnlyList<Prediction> PredictAll(IEnumerable<TRow> rows) => Model.PredictAll(rows);

    public IReadOnlyList<ForecastStep> Forecast(IEnumerable<TRow> history) => Model.Forecast(history);

    public void Dispose() => _timer?.Dispose();

    private void Reload()
    {
        if (!_reloading.TryEnter())
        {
            return;
        }

        try
        {
            ReplaceIfChanged();
        }
        catch (Exception error)
        {
            // The user's own network may throw anything, and an exception on a timer's thread would end the application.
            Report(error);
        }
        finally
        {
            _reloading.Exit();
        }
    }

    private void ReplaceIfChanged()
    {
        FileStamp? stamp = FileStamp.Read(_path);
        if (stamp is null)
        {
            return;
        }

        if (stamp != _seen)
        {
            (_seen, _state, _looks) = (stamp, FileState.Unread, 0);
        }

        // A refused file may have been incomplete, or its network missing. Loading can be costly, so the pauses double.
        if (_state == FileState.Served || (_state == FileState.Refused && !int.IsPow2(++_looks)))
        {
            return;
        }

        FederatedModel next = Read();

        // Otherwise the file is still being written, and the next look reads it again.
        if (FileStamp.Read(_path) == stamp)
        {
            (_current, _state) = (next, FileState.Served);
            _log.LogInformation("Serving model {Digest} from {Path}.", next.Digest[..12], _path);
        }
    }

    private void Report(Exception error)
    {
        bool isUnreadable = error.GetBaseException() is IOException or UnauthorizedAccessException;
        (_problem, _state) = (error.Message, isUnreadable ? FileState.Unread : FileState.Refused);
        if (_reported == (_seen, _problem))
        {
            return;
        }

        _reported = (_seen, _problem);
        if (isUnreadable)
        {
            _log.LogWarning("The new {Path} cannot be read yet, and is tried again: {Problem}", _path, _problem);
            return;
        }

        _log.LogError(error is InvalidModelException ? null : error, "The new {Path} is not served: {Problem}", _path, _problem);
    }

    private FederatedModel Read()
    {
        var loaded = FederatedModel.Load(_path);
        if (_current is { } served)
        {
            RequireSameTask(loaded, served);
        }

        FederatedModel next = _prepare(loaded).OrderClasses(_current?.Classes ?? []);
        next.FindScorer<TRow>();
        return next;
    }

    private static void RequireSameTask(FederatedModel next, FederatedModel served)
    {
        // Rows without a type show their columns only when they are scored.
        if (RowDescriber<TRow>.Declared is null
            && next.Columns.ExceptBy(served.Columns.Select(Wording.Key), Wording.Key).ToArray() is [_, ..] added)
        {
            throw new InvalidModelException($"it also needs {Quote.List(added)}, which the application's rows may lack. "
                + "Restart the application if they have them.");
        }

        // A class may be added, as when a site has joined.
        bool hasSameKind = next.Classes.Count > 0 == served.Classes.Count > 0;
        if (next.Label != served.Label || !hasSameKind || served.Classes.Except(next.Classes).Any())
        {
            throw new InvalidModelException($"it predicts {Describe(next)}, but the application serves {Describe(served)}. "
                + "Restart the application if that is intended.");
        }
    }

    private static string Describe(FederatedModel model) =>
        $"{model.Label ?? "no label"} ({(model.Classes.Count == 0 ? "a number" : Quote.List(model.Classes))})";

    private sealed record FileStamp(string Target, long Length, DateTime Written)
    {
        /// <summary>Returns null if there is no file.</summary>
        public static FileStamp? Read(string path)
        {
            var file = new FileInfo(Directory.Exists(path) ? Path.Combine(path, SavedModel.FileName) : path);
            if (file.LinkTarget is not null)
            {
                file = (FileInfo)file.ResolveLinkTarget(returnFinalTarget: true)!;
            }

            return file.Exists ? new(file.FullName, file.Length, file.LastWriteTimeUtc) : null;
        }
    }
}
