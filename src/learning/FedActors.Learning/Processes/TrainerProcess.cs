using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Learning.Processes;

/// <summary>Manages one trainer process from start to exit. It is not thread-safe.</summary>
internal sealed class TrainerProcess : IDisposable
{
    // Startup has a longer timeout than a training step, because a framework may take a minute to load if its files are not
    // cached.
    private static readonly TimeSpan StartMin = TimeSpan.FromMinutes(2), EndMax = TimeSpan.FromSeconds(1), ExitMax = TimeSpan.FromSeconds(10), TellAgain = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private TrainerCommand _command;
    private readonly ChildProcess _process;
    private readonly TrainerPipe _pipe;
    private readonly TrainerLog _words;
    private readonly SharedVectors? _shared;

    // The example sets that the process holds, with their set numbers, from least to most recently used.
    private readonly List<(ExampleSet Examples, int Set)> _held = [];
    private readonly Stack<int> _free = new();
    private readonly ConcurrentQueue<int> _released = new();
    private TrainerState? _state;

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
        _process = origin?.Fork() ?? new ChildProcess(Begin(command));
        _words = new TrainerLog(_process.Errors, printed, command.Directory);
        _pipe = new TrainerPipe(_process.Output, _process.Input);
        try
        {
            (Ready, First) = Ask(FrameKind.Start, JsonSerializer.SerializeToUtf8Bytes(start, TrainerJson.Default.Start), FrameKind.Ready, TrainerJson.Default.Ready, keepsNumbers: keepsFirst);
            _pipe.Share(_shared = Ready.SharedFile is { } file ? SharedVectors.Of(_process.Id, file) : null, begins: true);
            _command = command;
        }
        catch (TrainerException)
        {
            Dispose();
            throw;
        }
    }

    public int Id => _process.Id;

    public TrainerMessage.Ready Ready { get; }

    /// <summary>
    /// The initial model that the process sent at startup. Callers can clear this property to release the memory.
    /// </summary>
    public float[] First { get; set; }

    /// <summary>Whether a request is still in progress. A process whose request was abandoned cannot be reused.</summary>
    public bool IsBusy { get; private set; }

    public bool HasTrained { get; private set; }

    public long MemoryOwned => _process.MemoryOwned();

    public bool Has(ExampleSet examples) => _held.Exists(held => ReferenceEquals(held.Examples, examples));

    /// <summary>
    /// Returns the number that identifies the example set in the process. If the process does not hold the set, sends it and
    /// evicts the least recently used sets as needed.
    /// </summary>
    /// <param name="bytesMax">
    /// The maximum total size of the examples that the process holds, in bytes. A single set may exceed this limit.
    /// </param>
    public int SetOf(ExampleSet examples, long bytesMax)
    {
        int at = _held.FindIndex(held => ReferenceEquals(held.Examples, examples)), set;
        if (at >= 0)
        {
            set = _held[at].Set;
            _held.RemoveAt(at);
        }
        else
        {
            while (_held.Count > 0 && _held.Sum(held => BytesOf(held.Examples)) + BytesOf(examples) > bytesMax)
            {
                // The protocol has no message to delete an example set, so free its memory by replacing it with a set of one
                // example.
                Take(_held[0].Set, examples.Subset([0]));
                _free.Push(_held[0].Set);
                _held.RemoveAt(0);
            }

            set = _free.TryPop(out int free) ? free : _held.Count + 1;
            Take(set, examples);
        }

        _held.Add((examples, set));
        return set;
    }

    /// <summary>Sends a set of examples, which the process keeps until another set with the same number replaces it.</summary>
    public void Take(int set, ExampleSet examples)
    {
        using TrainerWatch watch = Watch();
        try
        {
            var about = new TrainerMessage.Examples(set, examples.Count, examples.FeatureCount, examples.ClassCount, examples.TargetCount);
            float[] answers = examples.IsClassification ? [.. examples.Labels.ToArray().Select(label => (float)label)] : examples.Targets.ToArray();
            _pipe.Write(FrameKind.Examples, JsonSerializer.SerializeToUtf8Bytes(about, TrainerJson.Default.Examples), examples.Features, answers);
            Answer(watch, FrameKind.Taken, TrainerJson.Default.Taken);
            IsBusy = false;
        }
        catch (Exception error) when (error is IOException or JsonException)
        {
            throw Ended(watch, error);
        }
    }

    public (TrainerMessage.Taken Text, float[] Numbers) Arrange(TrainerMessage.Part part, ReadOnlySpan<float> whole = default) =>
        Ask(FrameKind.Part, JsonSerializer.SerializeToUtf8Bytes(part, TrainerJson.Default.Part), FrameKind.Taken, TrainerJson.Default.Taken, whole);

    /// <summary>Runs a training task, and writes the trained model or the gradient to <paramref name="result"/>.</summary>
    /// <param name="anchor">The anchor of the proximal term; null to use the model.</param>
    /// <param name="correction">A vector to add to every gradient; null for none.</param>
    /// <param name="progressed">Called periodically with the number of steps taken.</param>
    /// <param name="cancellation">Cancels the task and discards its result.</param>
    public TrainerMessage.Trained Train(
        TrainerMessage.Train task, ReadOnlySpan<float> model, float[]? anchor, float[]? correction, Span<float> result, Action<int> progressed, CancellationToken cancellation, CancellationToken enough,
        TrainerState? state = null)
    {
        using TrainerWatch watch = Watch(cancellation, enough);
        try
        {
            _state = state;
            if (Ready.HasState && state?.Before is { } kept)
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
            return trained;
        }
        catch (Exception error) when (error is IOException or JsonException)
        {
            throw Ended(watch, error);
        }
    }

    public (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(TrainerMessage.Evaluate asked, ReadOnlySpan<float> model) =>
        Ask(FrameKind.Evaluate, JsonSerializer.SerializeToUtf8Bytes(asked, TrainerJson.Default.Evaluate), FrameKind.Evaluated, TrainerJson.Default.Evaluated, model);

    /// <summary>Reports the end of the run, and waits until the process has exited.</summary>
    /// <exception cref="TrainerException">The process fails, or exceeds its time or memory limit.</exception>
    public void Finish()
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
    public void Dispose()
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

    private static long BytesOf(ExampleSet examples) => sizeof(float) * (long)examples.Count * (examples.FeatureCount + Math.Max(1, examples.TargetCount));

    private static Process Begin(TrainerCommand command)
    {
        var start = new ProcessStartInfo(command.Program, command.Arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false,
            WorkingDirectory = command.Directory ?? "",
        };
        foreach ((string name, string value) in command.Environment)
        {
            start.Environment[name] = value;
        }

        try
        {
            return TrainerStarter.Start(start);
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            throw new TrainerException($"\"{command}\" cannot be started: {error.Message.TrimEnd('.')}", isOver: true);
        }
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
        catch (Exception error) when (error is IOException or JsonException)
        {
            throw Ended(watch, error);
        }
    }

    private (T Text, int Floats) Answer<T>(TrainerWatch watch, FrameKind wanted, JsonTypeInfo<T> type, Action<int>? progressed = null)
    {
        long told = _time.GetTimestamp();
        while (_pipe.Read() is { } frame)
        {
            watch.Heard();
            if (frame.Kind == FrameKind.Failed)
            {
                TrainerMessage.Failed failed = JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Failed)!;
                IsBusy = false;
                throw new TrainerException(failed.Reason, isOver: false, failed.IsShareable ? failed.Reason : null) { NeedsSettings = failed.NeedsSettings };
            }

            if (frame.Kind == wanted)
            {
                return (JsonSerializer.Deserialize(frame.Text, type)!, frame.Floats);
            }

            if (frame.Kind == FrameKind.State && _state is not null)
            {
                _pipe.ReadFloats(_state.After = new float[frame.Floats]);
                continue;
            }

            if (frame.Kind != FrameKind.Progress)
            {
                throw new IOException($"it sent {frame.Kind} instead of {wanted}");
            }

            if (progressed is not null && _time.GetElapsedTime(told) > TellAgain)
            {
                told = _time.GetTimestamp();
                progressed(JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Progress)!.Steps);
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
        string? reason = watch.Reason is { } ended ? $"was terminated: {ended}" : null;
        if (reason is null && !_process.WaitForExit(error is EndOfStreamException ? ExitMax : EndMax))
        {
            _process.Kill();
            reason = $"was terminated: {(error is EndOfStreamException ? "it closed its output" : error.Message)}";
        }

        // EX_UNAVAILABLE of sysexits.h; see MissingModule in the Python package.
        bool lacksModule = reason is null && _process.ExitCode == 69;

        // For a process ended by a signal, .NET reports the exit code as 128 plus the signal number.
        reason ??= _process.ExitCode > 128 ? "was terminated by signal "
            + $"{_process.ExitCode - 128}{(_process.ExitCode == 137 ? ", which the system sends when memory runs out (see training.batch-size)" : "")}"
            : _process.ExitCode == 0 ? "exited before its task was finished: the script must keep requesting tasks, with \"for "
                + "task in fedactors.tasks(model):\""
            : $"ended with exit code {_process.ExitCode}";
        string last = _words.Last(), told = $"the trainer process {reason}";
        return new TrainerException($"{told}{(last.Length > 0 ? $"; its last output was: {last}" : "")}", isOver: true, told)
        {
            LacksModule = lacksModule,
        };
    }
}
