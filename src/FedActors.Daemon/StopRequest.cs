namespace FedActors.Daemon;

/// <summary>
/// Why and when a process is to stop: Ctrl-C, SIGTERM, the end of its parent, or its own decision. The first asks; a second signal ends
/// the process at once, and so does a stop that takes longer than it may.
/// </summary>
internal sealed class StopRequest : IDisposable
{
    private readonly TimeSpan? _patience;
    private readonly int? _forced;
    private readonly CancellationTokenSource _source = new();
    private readonly TaskCompletionSource<(string Reason, HostExit Exit)> _requested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<PosixSignalRegistration> _signals = [];
    private Timer? _guard;
    private int _count;

    /// <summary>Of a program that has this process for itself only in part: it listens for no signals and ends no process.</summary>
    public StopRequest()
    {
    }

    /// <param name="patience">How long a stop may take before the process ends without it.</param>
    /// <param name="forced">Its exit code then; that of a failure unless given.</param>
    public StopRequest(TimeSpan patience, int? forced = null)
    {
        (_patience, _forced) = (patience, forced);
        _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, context => OnSignal(context, "Ctrl-C")));
        _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => OnSignal(context, "SIGTERM")));
        // Whoever started this process from a terminal that is gone wants it gone, too; nohup ignores the signal and so does the runtime then.
        _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => OnSignal(context, "SIGHUP")));
    }

    public bool IsRequested => _requested.Task.IsCompleted;

    public Task Requested => _requested.Task;

    /// <summary>Cancelled when a stop has been asked for.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Says where things stand before the process ends without waiting further; called on a thread of its own.</summary>
    public Action? SayGoodbye { get; set; }

    /// <summary>Asks for the stop; only the first reason counts.</summary>
    public void Ask(string reason, HostExit exit)
    {
        if (!_requested.TrySetResult((reason, exit)))
        {
            return;
        }

        // Callbacks of the token may take their time: not on the signal's thread.
        _source.CancelAsync();
        if (_patience is { } patience)
        {
            _guard = new Timer(_ => Leave(exit), null, patience, Timeout.InfiniteTimeSpan);
        }
    }

    public void AskWhenInputEnds() => new Thread(() =>
    {
        Stream input = Console.OpenStandardInput();
        var rest = new byte[64];
        while (input.Read(rest) > 0)
        {
            continue;
        }

        Ask("whoever started this process is gone", HostExit.Done);
    })
    {
        IsBackground = true,
        Name = "parent",
    }.Start();

    public (string Reason, HostExit Exit) Wait()
    {
        ((IAsyncResult)_requested.Task).AsyncWaitHandle.WaitOne();
        return _requested.Task.Result;
    }

    /// <returns>Whether it came.</returns>
    public bool Wait(TimeSpan most) => ((IAsyncResult)_requested.Task).AsyncWaitHandle.WaitOne(most);

    public void Dispose()
    {
        _guard?.Dispose();
        foreach (PosixSignalRegistration signal in _signals)
        {
            signal.Dispose();
        }
    }

    private void Leave(HostExit exit)
    {
        SayGoodbye?.Invoke();
        Environment.Exit(_forced ?? (int)(exit == HostExit.Done ? HostExit.Failed : exit));
    }

    private void OnSignal(PosixSignalContext context, string name)
    {
        context.Cancel = true;
        if (Interlocked.Increment(ref _count) > 1)
        {
            Environment.Exit(_forced ?? (int)HostExit.Failed);
        }

        Ask(name, HostExit.Done);
    }
}
