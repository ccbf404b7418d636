namespace FedActors.Learning.Processes;

/// <summary>
/// Monitors a process during a request. It forwards cancellation and stop requests, and kills the process if it ignores a
/// cancellation, stops responding or uses too much memory. Killing the process closes the response stream, which unblocks the
/// caller.
/// </summary>
internal sealed class TrainerWatch : IDisposable
{
    // Cancelled training must end within a second, so a process that is still running after the grace period is killed.
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100), Grace = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly ChildProcess _process;
    private readonly TrainerPipe _pipe;
    private readonly TrainerCommand _command;
    private readonly CancellationToken _cancellation, _enough;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly CancellationTokenRegistration _isCancelled, _isEnough;
    private long _heard;
    private long? _cancelled;
    private bool _hasEnough, _isDiscarded, _isOver;

    public TrainerWatch(ChildProcess process, TrainerPipe pipe, TrainerCommand command, TimeProvider time, CancellationToken cancellation = default, CancellationToken enough = default)
    {
        (_process, _pipe, _command, _time, _cancellation, _enough) = (process, pipe, command, time, cancellation, enough);
        _heard = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Tick(), null, Look, Look);
        (_isCancelled, _isEnough) = (cancellation.Register(Tick), enough.Register(Tick));
    }

    public void Heard() => Volatile.Write(ref _heard, _time.GetTimestamp());

    public void Dispose()
    {
        _timer.Dispose();
        _isCancelled.Dispose();
        _isEnough.Dispose();
        lock (_gate)
        {
            _isOver = true;
        }
    }

    private void Tick()
    {
        if (!_gate.TryEnter())
        {
            return;
        }

        try
        {
            if (_isOver || _process.Termination is not null || _process.HasExited)
            {
                return;
            }

            if (Validate() is { } flaw)
            {
                _process.Terminate(flaw);
            }
        }
        catch (Exception error) when (error is InvalidOperationException or IOException or System.ComponentModel.Win32Exception)
        {
            // The process has just exited.
        }
        finally
        {
            _gate.Exit();
        }
    }

    private Termination? Validate()
    {
        if (_cancellation.IsCancellationRequested)
        {
            _cancelled ??= _time.GetTimestamp();
            TimeSpan waited = _time.GetElapsedTime(_cancelled.Value);
            _isDiscarded = _isDiscarded || TryTell(keep: false);
            if (waited > Grace)
            {
                return new(TrainerFailure.Silence, "it kept running after its task was cancelled");
            }
        }
        else if (_enough.IsCancellationRequested && !_hasEnough)
        {
            _hasEnough = TryTell(keep: true);
        }

        if (_time.GetElapsedTime(Volatile.Read(ref _heard)) > _command.SilenceMax)
        {
            return new(TrainerFailure.Silence,
                $"it sent nothing for {_command.SilenceMax.TotalSeconds:0.#} s (trainer.silence-max)");
        }

        long held = _process.MemoryHeld();
        return held > _command.MemoryBytesMax ? Termination.OfMemory(held, _command.MemoryBytesMax) : null;
    }

    /// <summary>Returns false if another frame is being written. The next tick then tries again.</summary>
    private bool TryTell(bool keep)
    {
        // The write blocks if the process has let its input fill up, and only the end of the process unblocks it.
        byte[] text = JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Stop(keep), TrainerJson.Default.Stop);
        using ITimer? blocked = _process is not ConfinedProcess ? null : _time.CreateTimer(
            _ => _process.Terminate(new(TrainerFailure.Silence, "it did not read its input")), null, 4 * Grace,
            Timeout.InfiniteTimeSpan);
        return _pipe.TryWrite(FrameKind.Stop, text);
    }
}
