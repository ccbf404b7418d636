namespace FedActors.Learning.Processes;

/// <summary>
/// One instance of a trainer, in a child process or in this one, with the examples that it holds. Not thread-safe.
/// </summary>
internal abstract class TrainerWorker : IDisposable
{
    // The example sets that the trainer holds, with their set numbers, from least to most recently used.
    private readonly List<(ExampleSet Examples, int Set)> _held = [];
    private readonly Stack<int> _free = new();
    private readonly Dictionary<int, ExampleSet> _fetched = [];

    public abstract TrainerMessage.Ready Ready { get; }

    /// <summary>The initial model that the trainer made at startup. Callers can clear it to release the memory.</summary>
    public float[] First { get; set; } = [];

    /// <summary>Whether a request is still in progress. A trainer whose request was abandoned cannot be reused.</summary>
    public bool IsBusy { get; protected set; }

    public bool HasTrained { get; protected set; }

    /// <summary>The memory that ending the trainer's own process would release, in bytes.</summary>
    public virtual long MemoryOwned => 0;

    public bool Has(ExampleSet examples) => _held.Exists(held => ReferenceEquals(held.Examples, examples));

    /// <summary>
    /// Returns the number that identifies the example set in the trainer. If the trainer does not hold the set, sends it and
    /// evicts the least recently used sets as needed.
    /// </summary>
    /// <param name="bytesMax">The maximum total size of the examples that the trainer holds. A single set may exceed it.</param>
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

    /// <summary>Sends a set of examples, which the trainer keeps until another set with the same number replaces it.</summary>
    public void Take(int set, ExampleSet examples)
    {
        var about = new TrainerMessage.Examples(
            set, examples.Count, examples.FeatureCount, examples.ClassCount, examples.TargetCount);
        float[] answers = examples.IsClassification
            ? [.. examples.Labels.ToArray().Select(label => (float)label)]
            : examples.Targets.ToArray();
        if (IsFetched(examples))
        {
            _fetched[set] = examples;
            Send(about with { IsFetched = true }, [], answers);
            return;
        }

        _fetched.Remove(set);
        Send(about, examples.Features, answers);
    }

    public abstract (TrainerMessage.Taken Text, float[] Numbers) Arrange(
        TrainerMessage.Part part, ReadOnlySpan<float> whole = default);

    /// <summary>Has the trainer write tensors to the file in <see cref="TrainerMessage.Part.SaveTo"/>.</summary>
    public virtual void Save(TrainerMessage.Part part) => Arrange(part);

    /// <summary>Runs a training task, and writes the trained model or the gradient to <paramref name="result"/>.</summary>
    /// <param name="anchor">The anchor of the proximal term; null to use the model.</param>
    /// <param name="correction">A vector to add to every gradient; null for none.</param>
    /// <param name="progressed">Called periodically with the number of steps taken.</param>
    /// <param name="cancellation">Cancels the task and discards its result.</param>
    /// <param name="enough">Ends the task with the steps that it has taken.</param>
    public abstract TrainerMessage.Trained Train(
        TrainerMessage.Train task, ReadOnlySpan<float> model, float[]? anchor, float[]? correction, Span<float> result,
        Action<int> progressed, CancellationToken cancellation, CancellationToken enough, TrainerState? state = null);

    public abstract (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(
        TrainerMessage.Evaluate asked, ReadOnlySpan<float> model);

    /// <summary>Tells a program that hosts the trainer why a finished task does not count.</summary>
    public virtual void Reject(int site, string reason)
    {
    }

    /// <summary>Reports the end of the run, and waits for the trainer's remaining work.</summary>
    /// <exception cref="TrainerException">The trainer fails, or exceeds its time or memory limit.</exception>
    public virtual void Finish()
    {
    }

    public abstract void Dispose();

    protected abstract void Send(TrainerMessage.Examples about, ReadOnlySpan<float> features, float[] answers);

    protected int? RowsOf(int set) => _held.Find(held => held.Set == set).Examples?.Count;

    /// <summary>Returns the set with this number if the trainer fetches its rows; otherwise null.</summary>
    protected ExampleSet? FindFetched(int set) => _fetched.GetValueOrDefault(set);

    private bool IsFetched(ExampleSet examples) => examples.Stored is not null && Ready.Fetches;

    private long BytesOf(ExampleSet examples) =>
        sizeof(float) * (long)examples.Count
        * ((IsFetched(examples) ? 0 : examples.FeatureCount) + Math.Max(1, examples.TargetCount));
}
