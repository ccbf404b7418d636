using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Learning.Processes;

/// <summary>Manages one trainer process from start to exit. It is not thread-safe.</summary>
internal sealed class TrainerProcess : TrainerWorker
{
    // EX_OSERR of sysexits.h; see _errors.py.
    private const int OutOfMemoryExitCode = 71;

    private const long OutputPerMinuteMax = 64 << 20;

    // Startup has a longer timeout than a training step, because a framework may take a minute to load if its files are not
    // cached.
    private static readonly TimeSpan StartMin = TimeSpan.FromMinutes(2), EndMax = TimeSpan.FromSeconds(1), ExitMax = TimeSpan.FromSeconds(10), TellAgain = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private TrainerCommand _command;
    private readonly ChildProcess _process;
    private readonly TrainerPipe _pipe;
    private readonly TrainerLog _words;
    private readonly MinuteCounter _printed;
    private readonly SharedVectors? _shared;

    private readonly ConcurrentQueue<int> _released = new();
    private TrainerState? _state;
    private float[] _rows = [];

    /// <summary>Starts the process and waits for its model description.</summary>
    /// <param name="origin">The process to fork from; null to run the command.</param>
    /// <param name="keepsFirst">Whether to keep the initial model that the process sends at startup.</param>
    /// <exception cref="TrainerException">The process does not start, or its model has no trainable tensors.</exception>
    public TrainerProcess(
        TrainerCommand command, TrainerMessage.Start start, Action<string>? printed, TimeProvider time, bool keepsFirst = true,
        TrainerProcess? origin = null)
    {
        _command = command with { SilenceMax = command.SilenceMax > StartMin ? command.SilenceMax : StartMin };
        _time = time;
        _process = origin?.Fork() ?? (command.Confinement is { } needs
            ? ConfinedProcess.Start(command, needs, time) : new ChildProcess(Begin(command)));
        _printed = new MinuteCounter(time);
        string? directory = (_process as ConfinedProcess)?.Work ?? command.Directory;
        _words = new TrainerLog(_process.Errors, printed, directory, command.IsCarried ? CountOutput : null);
        _pipe = new TrainerPipe(_process.Output, _process.Input);
        try
        {
            (Ready, First) = Ask(FrameKind.Start, JsonSerializer.SerializeToUtf8Bytes(start, TrainerJson.Default.Start), FrameKind.Ready, TrainerJson.Default.Ready, keepsNumbers: keepsFirst);
            Ready = Ready with { Examples = Ready.Examples ?? [] };
            if (_process is ConfinedProcess confined)
            {
                // The node opens no descriptor and adopts no process that a confined trainer names.
                _pipe.Share(Ready.SharedFile == ConfinedLaunch.SharedFile ? confined.Shared : null, begins: true);
                Ready = (command.IsCarried ? TrainerAnswers.Distrust(Ready, start) : Ready) with { Forks = false };
            }
            else
            {
                _pipe.Share(_shared = Ready.SharedFile is { } file ? SharedVectors.Of(_process.Id, file) : null, begins: true);
            }

            _command = command;
        }
        catch (TrainerException)
        {
            Dispose();
            throw;
        }
    }

    public int Id => _process.Id;

    public override TrainerMessage.Ready Ready { get; }

    public override long MemoryOwned => _process.MemoryOwned();

    private bool LimitsPaths => _command.Confinement?.Options.Kind == SandboxKind.BuiltIn;

    protected override void Send(TrainerMessage.Examples about, ReadOnlySpan<float> features, float[] answers)
    {
        using TrainerWatch watch = Watch();
        try
        {
            _pipe.Write(
                FrameKind.Examples, JsonSerializer.SerializeToUtf8Bytes(about, TrainerJson.Default.Examples), features, answers);
            Answer(watch, FrameKind.Taken, TrainerJson.Default.Taken);
            IsBusy = false;
        }
        catch (Exception error) when (error is IOException or JsonException or OutOfMemoryException)
        {
            throw Ended(watch, error);
        }
    }

    public override (TrainerMessage.Taken Text, float[] Numbers) Arrange(
        TrainerMessage.Part part, ReadOnlySpan<float> whole = default) =>
        Ask(FrameKind.Part, JsonSerializer.SerializeToUtf8Bytes(part, TrainerJson.Default.Part), FrameKind.Taken, TrainerJson.Default.Taken, whole);

    public override void Save(TrainerMessage.Part part)
    {
        if (_process is ConfinedProcess confined)
        {
            confined.ReceiveFile(part.SaveTo!, path => Arrange(part with { SaveTo = path }));
        }
        else
        {
            Arrange(part);
        }
    }

    public override TrainerMessage.Trained Train(
        TrainerMessage.Train task, ReadOnlySpan<float> model, float[]? anchor, float[]? correction, Span<float> result, Action<int> progressed, CancellationToken cancellation, CancellationToken enough,
        TrainerState? state = null)
    {
        using TrainerWatch watch = Watch(cancellation, enough);
        try
        {
            _state = state;
            if (state?.Before is { } kept)
            {
                _pipe.Write(FrameKind.State, "{}"u8.ToArray(), kept);
            }

            _pipe.Write(FrameKind.Train, JsonSerializer.SerializeToUtf8Bytes(task, TrainerJson.Default.Train), model, anchor, correction);
            (TrainerMessage.Trained trained, int floats) = Answer(watch, FrameKind.Trained, TrainerJson.Default.Trained, progressed);
            if (floats != result.Length)
            {
                throw new IOException($"it returned {floats} parameters; the model has {result.Length}");
            }

            _pipe.ReadFloats(result);
            (IsBusy, HasTrained, _state) = (false, true, null);
            return _command.IsCarried ? TrainerAnswers.Distrust(trained, RowsOf(task.Set)) : trained;
        }
        catch (Exception error) when (error is IOException or JsonException or OutOfMemoryException)
        {
            throw Ended(watch, error);
        }
    }

    public override (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(
        TrainerMessage.Evaluate asked, ReadOnlySpan<float> model)
    {
        (TrainerMessage.Evaluated found, float[] answers) = Ask(
            FrameKind.Evaluate, JsonSerializer.SerializeToUtf8Bytes(asked, TrainerJson.Default.Evaluate), FrameKind.Evaluated,
            TrainerJson.Default.Evaluated, model, keepsNumbers: asked.WantsAnswers || !_command.IsCarried);
        return (_command.IsCarried ? TrainerAnswers.Distrust(found, RowsOf(asked.Set)) : found, answers);
    }

    public override void Finish()
    {
        using TrainerWatch watch = Watch();
        try
        {
            _pipe.Write(FrameKind.Finish, "{}"u8.ToArray());
            _process.WaitForExit(Timeout.InfiniteTimeSpan);
        }
        catch (IOException error)
        {
            throw Ended(watch, error);
        }

        if (_process.ExitCode != 0)
        {
            throw Ended(watch, new EndOfStreamException());
        }

        // Wait until the last lines of output have been forwarded.
        _words.Last();
    }

    /// <summary>
    /// Closes the process's standard input, which signals the process to exit. Kills the process if it does not exit in time.
    /// </summary>
    public override void Dispose()
    {
        try
        {
            _process.Input.Close();
            if (!_process.WaitForExit(EndMax))
            {
                _process.Kill();
            }
        }
        catch (Exception error) when (error is IOException or InvalidOperationException or Win32Exception)
        {
            // The process has already exited.
        }

        _process.Dispose();
        _shared?.Dispose();
    }

    private static Process Begin(TrainerCommand command)
    {
        try
        {
            return TrainerStarter.Start(command.ToStartInfo());
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            throw new TrainerException($"\"{command}\" cannot be started: {error.Message.TrimEnd('.')}", isOver: true);
        }
    }

    /// <param name="reason">The code's own words, which may name a path and so stay at the site.</param>
    private TrainerException DescribeLack(SandboxLack lack, string reason, bool isOver) =>
        new($"{reason.TrimEnd('.')}. {lack.Fix}", isOver, lack.Kind.Describe()) { Kind = lack.Kind, Output = _words.Tail() };

    private void CountOutput(int characters)
    {
        if (_printed.Add(characters) > OutputPerMinuteMax && _process.Termination is null)
        {
            _process.Terminate(new(TrainerFailure.Output, $"it printed more than {OutputPerMinuteMax >> 20} MB in a minute"));
        }
    }

    /// <summary>Checks a frame before the node allocates memory for it, or takes it as a sign of life.</summary>
    private void RequireBounded(TrainerFrame frame, FrameKind wanted)
    {
        if ((frame.Kind is FrameKind.Progress or FrameKind.Failed && frame.Floats > 0)
            || (frame.Kind == FrameKind.Progress && wanted is not (FrameKind.Trained or FrameKind.Evaluated))
            || (frame.Kind == FrameKind.State && _state?.After is not null))
        {
            throw new IOException($"it sent an unexpected {frame.Kind} frame");
        }

        if (sizeof(float) * (long)frame.Floats > _command.MemoryBytesMax / 4)
        {
            string reason = $"it announced {frame.Floats} values, which need more than a quarter of trainer.memory-max";
            _process.Terminate(new(TrainerFailure.Memory, reason));
            throw new IOException(reason);
        }

        // The node stores the states of several rounds, outside the scratch folder.
        if (frame.Kind == FrameKind.State && sizeof(float) * (long)frame.Floats > _command.Confinement!.Options.DiskBytesMax / 4)
        {
            const string Reason = "its task.state needs more than a quarter of trainer.sandbox.disk-max";
            _process.Terminate(new(TrainerFailure.Disk, Reason));
            throw new IOException(Reason);
        }
    }

    private void SendRows(RowRequest request)
    {
        if (FindFetched(request.Set) is not { } examples || request.Rows is not { } rows
            || rows.Length > RowRequest.CountRowsMax(examples.FeatureCount) || rows.Any(row => (uint)row >= examples.Count))
        {
            throw new IOException("it asked for too many rows, or for rows that it was not given");
        }

        int length = rows.Length * examples.FeatureCount;
        _rows = _rows.Length < length ? new float[length] : _rows;
        examples.ReadRows(rows, _rows.AsSpan(0, length));
        _pipe.Write(FrameKind.Fetch, "{}"u8.ToArray(), _rows.AsSpan(0, length));
    }

    private ForkedProcess Fork() => ForkedProcess.Start(files =>
    {
        var released = new List<int>();
        while (_released.TryDequeue(out int id))
        {
            released.Add(id);
        }

        byte[] text = JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Fork(files, released), TrainerJson.Default.Fork);
        return Ask(FrameKind.Fork, text, FrameKind.Fork, TrainerJson.Default.Forked).Text.Id;
    }, _released.Enqueue);

    private TrainerWatch Watch(CancellationToken cancellation = default, CancellationToken enough = default)
    {
        IsBusy = true;
        return new TrainerWatch(_process, _pipe, _command, _time, cancellation, enough);
    }

    private (T Text, float[] Numbers) Ask<T>(FrameKind kind, byte[] text, FrameKind wanted, JsonTypeInfo<T> type, ReadOnlySpan<float> model = default, bool keepsNumbers = true)
    {
        using TrainerWatch watch = Watch();
        try
        {
            _pipe.Write(kind, text, model);
            (T answer, int floats) = Answer(watch, wanted, type);
            float[] numbers = LargeVectors.Allocate<float>(keepsNumbers ? floats : 0);
            _pipe.ReadFloats(numbers);
            _pipe.SkipFloats(floats - numbers.Length);
            IsBusy = false;
            return (answer, numbers);
        }
        catch (Exception error) when (error is IOException or JsonException or OutOfMemoryException)
        {
            throw Ended(watch, error);
        }
    }

    private (T Text, int Floats) Answer<T>(TrainerWatch watch, FrameKind wanted, JsonTypeInfo<T> type, Action<int>? progressed = null)
    {
        long told = _time.GetTimestamp();
        while (_pipe.Read() is { } frame)
        {
            if (_command.IsCarried)
            {
                RequireBounded(frame, wanted);
            }

            watch.Heard();
            if (frame.Kind == FrameKind.Failed)
            {
                TrainerMessage.Failed failed = TrainerAnswers.Parse(frame.Text, TrainerJson.Default.Failed);
                SandboxLack? lack = SandboxLack.Find(failed);
                bool lacksMemory = failed.Lacks == TrainerMessage.Failed.Memory;
                TrainerFailure kind = lacksMemory ? TrainerFailure.Memory : TrainerFailure.Error;
                failed = _command.IsCarried ? new(TrainerAnswers.Printable(failed.Reason)) : failed;
                IsBusy = false;
                if (lack is not null && LimitsPaths)
                {
                    throw DescribeLack(lack, failed.Reason, isOver: false);
                }

                string advised = SandboxLack.AdviseOutside(lack, failed.Reason);
                throw new TrainerException(advised, isOver: false, failed.IsShareable ? failed.Reason : null)
                {
                    Kind = kind,
                    NeedsSettings = failed.NeedsSettings, Output = _words.Tail(),
                };
            }

            if (frame.Kind == wanted)
            {
                return (TrainerAnswers.Parse(frame.Text, type), frame.Floats);
            }

            if (frame.Kind == FrameKind.State && _state is not null)
            {
                _pipe.ReadFloats(_state.After = new float[frame.Floats]);
                continue;
            }

            if (frame is { Kind: FrameKind.Fetch, Floats: 0 } && wanted is FrameKind.Trained or FrameKind.Evaluated)
            {
                SendRows(TrainerAnswers.Parse(frame.Text, TrainerJson.Default.RowRequest));
                watch.Heard();
                continue;
            }

            if (frame.Kind != FrameKind.Progress)
            {
                throw new IOException($"it sent {frame.Kind} instead of {wanted}");
            }

            if (progressed is not null && _time.GetElapsedTime(told) > TellAgain)
            {
                told = _time.GetTimestamp();
                progressed(TrainerAnswers.Parse(frame.Text, TrainerJson.Default.Progress).Steps);
            }
        }

        throw new EndOfStreamException();
    }

    /// <summary>
    /// Terminates the process if necessary, and returns an exception that describes why it is unusable. After a protocol error,
    /// responses can no longer be matched to requests.
    /// </summary>
    private TrainerException Ended(TrainerWatch watch, Exception error)
    {
        watch.Dispose();
        if (_process.Termination is null && !_process.WaitForExit(error is EndOfStreamException ? ExitMax : EndMax))
        {
            _process.Terminate(new(error is OutOfMemoryException ? TrainerFailure.Memory : TrainerFailure.Protocol,
                error is EndOfStreamException ? "it closed its output" : TrainerAnswers.Printable(error.Message)));
        }

        Termination? ended = _process.Termination;
        string? reason = ended is null ? null : $"was terminated: {ended.Reason}";
        TrainerFailure kind = ended?.Kind ?? _process.ExitCode switch
        {
            0 => TrainerFailure.Protocol,
            OutOfMemoryExitCode => TrainerFailure.Memory,
            > 128 => TrainerFailure.Crash,
            _ => TrainerFailure.Error,
        };

        // EX_UNAVAILABLE of sysexits.h; see MissingModule in the Python package.
        bool lacksModule = reason is null && _process.ExitCode == 69 && !_command.IsCarried;

        // For a process ended by a signal, .NET reports the exit code as 128 plus the signal number.
        reason ??= _process.ExitCode > 128 ? "was terminated by signal "
            + $"{_process.ExitCode - 128}{(_process.ExitCode == 137 ? ", which the system sends when memory runs out (see training.batch-size)" : "")}"
            : _process.ExitCode == 0 ? "exited before its task was finished: the script must keep requesting tasks, with \"for "
                + "task in fedactors.tasks(model):\""
            : $"ended with exit code {_process.ExitCode}";
        string last = _words.Last(), told = $"the trainer process {reason}";
        SandboxLack? lack = ended is null ? SandboxLack.Find(_process.ExitCode) : null;
        if (lack is not null && LimitsPaths)
        {
            return DescribeLack(lack, last, isOver: true);
        }

        last = SandboxLack.AdviseOutside(lack, last);
        return new TrainerException($"{told}{(last.Length > 0 ? $"; its last output was: {last}" : "")}", isOver: true,
            _command.IsCarried ? kind.Describe() : told)
        {
            LacksModule = lacksModule, Kind = kind, Termination = ended, Output = _words.Tail(),
        };
    }
}
