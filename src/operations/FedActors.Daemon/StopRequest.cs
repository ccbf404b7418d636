namespace FedActors.Daemon;

/// <summary>
/// A request to stop the process, triggered by Ctrl-C, SIGTERM, the exit of the parent process, or the process itself. The
/// first signal starts a graceful stop. A second signal or a timeout ends the process immediately.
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

    /// <summary>
    /// Creates a stop request for a seed node or node hosted in another program. The request handles no signals and never ends
    /// the process.
    /// </summary>
    public StopRequest()
    {
    }

    /// <param name="patience">The time allowed for a graceful stop before the process is ended.</param>
    /// <param name="forced">The exit code after a forced stop. Defaults to the failure code.</param>
    public StopRequest(TimeSpan patience, int? forced = null)
    {
        (_patience, _forced) = (patience, forced);
        _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, context => OnSignal(context, "Ctrl-C")));
        _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => OnSignal(context, "SIGTERM")));
        // Stop when the terminal closes. Under nohup, SIGHUP is ignored and the .NET runtime does not call this handler.
        _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => OnSignal(context, "SIGHUP")));
        if (!OperatingSystem.IsWindows())
        {
            // By default, .NET restores the terminal's settings when it is continued. After Ctrl-Z and bg, the system answers
            // that with SIGTTOU, which suspends the job's other processes, such as trainers or tee (dotnet/corefx#35621).
            _signals.Add(PosixSignalRegistration.Create(PosixSignal.SIGCONT, context => context.Cancel = true));
        }
    }

    public bool IsRequested => _requested.Task.IsCompleted;

    public Task<(string Reason, HostExit Exit)> Requested => _requested.Task;

    /// <summary>Cancelled when a stop is requested.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Prints the current state before a forced exit. Called on a timer thread.</summary>
    public Action? SayGoodbye { get; set; }

    /// <summary>Requests the stop. Only the first reason is kept.</summary>
    public void Ask(string reason, HostExit exit)
    {
        if (!_requested.TrySetResult((reason, exit)))
        {
            return;
        }

        // The token's callbacks may be slow, so they must not run on the signal thread.
        _source.CancelAsync();
        if (_patience is { } patience)
        {
            _guard = new Timer(_ => Leave(exit), null, patience, Timeout.InfiniteTimeSpan);
        }
    }

    /// <param name="heard">Receives each line of the input.</param>
    public void AskWhenInputEnds(Action<string>? heard = null) => new Thread(() =>
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is { } line)
        {
            heard?.Invoke(line);
        }

        Ask("the parent process has exited", HostExit.Done);
    })
    {
        IsBackground = true,
        Name = "parent",
    }.Start();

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
        ResultFiles.ExitProcess(_forced ?? (int)(exit == HostExit.Done ? HostExit.Failed : exit));
    }

    private void OnSignal(PosixSignalContext context, string name)
    {
        context.Cancel = true;
        if (Interlocked.Increment(ref _count) > 1)
        {
            ResultFiles.ExitProcess(_forced ?? (int)HostExit.Failed);
        }

        Ask(name, HostExit.Done);
    }
}
