namespace FedActors.Learning.Processes;

/// <summary>
/// The main loop of a trainer process written in .NET. Its <c>Main</c> needs only <c>TrainerLoop.Run(new MyTrainer())</c>.
/// </summary>
public static partial class TrainerLoop
{
    private const int DieWithParent = 1, Kill = 9, SetPipeSize = 1031, PipeBytes = 1 << 20;

    /// <summary>
    /// Serves requests from the parent process. When the parent exits or closes the pipe, this process exits immediately, even
    /// in the middle of a batch.
    /// </summary>
    public static void Run(ITrainerProgram program)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = Control(DieWithParent, Kill);

            // Enlarge the pipe buffers, so that a model is transferred in fewer writes. Each write wakes both processes.
            _ = ControlFile(0, SetPipeSize, PipeBytes);
            _ = ControlFile(1, SetPipeSize, PipeBytes);
        }

        var pipe = new TrainerPipe(Console.OpenStandardInput(), Console.OpenStandardOutput());

        // Redirect standard output to standard error, because printed text would corrupt the protocol frames.
        Console.SetOut(Console.Error);
        Serve(program, pipe, Leave, TimeProvider.System);
    }

    /// <summary>Serves requests from a pipe.</summary>
    /// <param name="program">The trainer.</param>
    /// <param name="pipe">The pipe.</param>
    /// <param name="gone">Called on another thread when the other end of the pipe closes.</param>
    /// <param name="time">The clock.</param>
    public static void Serve(ITrainerProgram program, TrainerPipe pipe, Action gone, TimeProvider time)
    {
        using var questions = new BlockingCollection<Question>();
        using var fetcher = new RowFetcher(pipe);
        var vectors = new VectorCache();
        var reader = new Thread(() =>
        {
            try
            {
                Read(pipe, questions, vectors, fetcher, time);
            }
            catch (Exception error) when (error is IOException or JsonException)
            {
                Console.Error.WriteLine(error.Message);
            }

            gone();
            fetcher.Close();
            questions.CompleteAdding();
        }) { IsBackground = true, Name = "trainer-pipe" };
        reader.Start();
        foreach (Question question in questions.GetConsumingEnumerable())
        {
            try
            {
                Answer(program, pipe, question, vectors, fetcher);
            }
            catch (Exception error) when (error is not IOException)
            {
                var failed = new TrainerMessage.Failed(error.Message)
                {
                    IsShareable = error is ShareableException, NeedsSettings = error is TrainerException { NeedsSettings: true },
                    IsDenied = IsDenied(error), Lacks = error.IsLackOfMemory() ? TrainerMessage.Failed.Memory : null,
                };
                pipe.Write(FrameKind.Failed, JsonSerializer.SerializeToUtf8Bytes(failed, TrainerJson.Default.Failed));
            }
        }

        reader.Join();
    }

    private static bool IsDenied(Exception? error) => error is UnauthorizedAccessException
        || (error is not null && IsDenied((error as TrainerException)?.Cause ?? error.InnerException));

    private static void Read(
        TrainerPipe pipe, BlockingCollection<Question> questions, VectorCache vectors, RowFetcher fetcher, TimeProvider time)
    {
        TrainerTurn? turn = null;
        float[]? state = null;
        while (pipe.Read() is { } frame)
        {
            if (frame.Kind == FrameKind.Fetch)
            {
                fetcher.Receive(frame);
                continue;
            }

            // Read features and labels into separate arrays, so that a large image set is never held in memory twice.
            int split = frame.Kind == FrameKind.Examples && JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Examples) is { } about ? CountFeatures(about) : frame.Floats;
            float[] numbers = frame.Kind == FrameKind.Train ? vectors.Take(split) : new float[split];
            pipe.ReadFloats(numbers);
            var answers = new float[frame.Floats - split];
            pipe.ReadFloats(answers);
            if (frame.Kind == FrameKind.Stop)
            {
                // A stop request may arrive just after the task has ended, in which case it has no effect.
                turn?.Stop(JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Stop)!);
                continue;
            }

            if (frame.Kind == FrameKind.State)
            {
                state = numbers;
                continue;
            }

            turn = frame.Kind != FrameKind.Train ? null
                : new(pipe, JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Train)!.StepsMax, time)
                {
                    StateBefore = state,
                };
            state = null;
            questions.Add(new Question(frame, numbers, answers, turn));
        }
    }

    private static int CountFeatures(TrainerMessage.Examples about) => about.IsFetched ? 0 : about.Rows * about.Features;

    private static void Answer(
        ITrainerProgram program, TrainerPipe pipe, Question question, VectorCache vectors, RowFetcher fetcher)
    {
        (TrainerFrame frame, float[] numbers, float[] truths, TrainerTurn? turn) = question;
        switch (frame.Kind)
        {
            case FrameKind.Start:
                (TrainerMessage.Ready ready, float[] first) = program.Start(JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Start)!);

                // Allocate space for three vectors: the model, the proximal anchor and the gradient correction.
                SharedVectors? shared = SharedVectors.Inherited() ?? SharedVectors.Make(3L * first.Length);
                pipe.Share(shared, begins: false);
                ready = ready with { Fetches = program is IFetchingProgram };
                pipe.Write(FrameKind.Ready, JsonSerializer.SerializeToUtf8Bytes(ready with { SharedFile = shared?.File }, TrainerJson.Default.Ready), first);
                break;
            case FrameKind.Examples:
                TrainerMessage.Examples about = JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Examples)!;
                if (about.IsFetched)
                {
                    ((IFetchingProgram)program).Take(about, fetcher.Open(about), truths);
                }
                else
                {
                    program.Take(about, numbers, truths);
                }

                pipe.Write(FrameKind.Taken, JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Taken(about.Set), TrainerJson.Default.Taken));
                break;
            case FrameKind.Part:
                (TrainerMessage.Taken taken, float[] selected) =
                    PartRequests.Answer(program, JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Part)!, numbers);
                pipe.Write(FrameKind.Taken, JsonSerializer.SerializeToUtf8Bytes(taken, TrainerJson.Default.Taken), selected);
                break;
            case FrameKind.Train:
                TrainerMessage.Train task = JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Train)!;
                int length = numbers.Length / (1 + (task.HasAnchor ? 1 : 0) + (task.HasCorrection ? 1 : 0));
                float[] model = length == numbers.Length ? numbers : numbers[..length];
                Span<float> room = pipe.Room(length);
                float[]? own = room.IsEmpty ? vectors.Take(length) : null;
                Span<float> result = own ?? room;
                TrainerMessage.Trained trained = program.Train(task, model, task.HasAnchor ? numbers[length..(2 * length)] : model, task.HasCorrection ? numbers[^length..] : null, result, turn!);
                if (turn!.StateAfter is { } state)
                {
                    pipe.Write(FrameKind.State, "{}"u8.ToArray(), state);
                }

                pipe.Write(FrameKind.Trained, JsonSerializer.SerializeToUtf8Bytes(trained, TrainerJson.Default.Trained), result);
                vectors.Return(own is null ? [numbers] : [numbers, own]);
                break;
            case FrameKind.Evaluate:
                (TrainerMessage.Evaluated found, float[] answers) = program.Evaluate(JsonSerializer.Deserialize(frame.Text, TrainerJson.Default.Evaluate)!, numbers);
                pipe.Write(FrameKind.Evaluated, JsonSerializer.SerializeToUtf8Bytes(found, TrainerJson.Default.Evaluated), answers);
                break;
            default:
                throw new InvalidOperationException($"{frame.Kind} is not a valid request to a trainer.");
        }
    }

    /// <summary>
    /// Exit immediately, because an orderly shutdown would either wait for a native library that is still working or unload it
    /// while it is in use.
    /// </summary>
    private static void Leave()
    {
        if (OperatingSystem.IsWindows())
        {
            Environment.Exit(0);
        }

        ExitNow(0);
    }

    [LibraryImport("libc", EntryPoint = "_exit")]
    private static partial void ExitNow(int code);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nuint argument);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int ControlFile(int file, int command, int argument);

    /// <summary>
    /// Reuses the previous task's vectors, because allocating fresh memory takes longer than filling it with values.
    /// </summary>
    private sealed class VectorCache
    {
        private readonly ConcurrentBag<float[]> _free = [];

        /// <summary>Returns a vector of the given length with undefined contents.</summary>
        public float[] Take(int length)
        {
            while (_free.TryTake(out float[]? vector))
            {
                if (vector.Length == length)
                {
                    return vector;
                }
            }

            return new float[length];
        }

        public void Return(params ReadOnlySpan<float[]> vectors)
        {
            foreach (float[] vector in vectors)
            {
                _free.Add(vector);
            }
        }
    }

    private sealed record Question(TrainerFrame Frame, float[] Numbers, float[] Answers, TrainerTurn? Turn);
}
