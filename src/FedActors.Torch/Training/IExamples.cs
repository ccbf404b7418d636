using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>A set of examples, from which batches are copied.</summary>
internal interface IExamples
{
    int Count { get; }

    /// <summary>Returns a batch. Its targets are int64 classes or floating-point values.</summary>
    (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows);

    /// <summary>Returns a batch in the form of a TorchSharp <c>DataLoader</c>.</summary>
    Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows)
    {
        (Tensor inputs, Tensor targets) = Load(rows);
        return new() { [NamedExamples.Inputs] = inputs, [NamedExamples.Targets] = targets };
    }

    /// <summary>Returns one example in the form of a TorchSharp <c>Dataset</c>.</summary>
    Dictionary<string, Tensor> LoadOne(int row)
    {
        Dictionary<string, Tensor> batch = LoadNamed([row]);
        foreach (Tensor tensor in batch.Values)
        {
            tensor.squeeze_(0);
        }

        return batch;
    }
}

/// <summary>Examples that FedActors has read and encoded.</summary>
/// <param name="fetch">Copies the features of a batch.</param>
/// <param name="answers">One class per row, or the target values.</param>
internal sealed class SentExamples(TrainerMessage.Examples about, FetchRows fetch, float[] answers) : IExamples
{
    /// <param name="features">The features, float32[rows x features].</param>
    public SentExamples(TrainerMessage.Examples about, float[] features, float[] answers)
        : this(about, CopyFrom(features, about.Features), answers)
    {
    }

    public int Count => about.Rows;

    /// <summary>The shape in which a user's loop gets each example; null for a flat row.</summary>
    public IReadOnlyList<int>? Picture { get; init; }

    /// <summary>Whether a user's loop gets grey images with three equal channels.</summary>
    public bool ExpandsGrey { get; init; }

    /// <summary>Whether a user's loop gets only the features.</summary>
    public bool HasNoLabel { get; init; }

    /// <summary>Returns four distinct examples of zeros and ones, which are also valid indices of an embedding.</summary>
    public static SentExamples Sample(TrainerMessage.Start start)
    {
        const int Rows = 4;
        IEnumerable<float> Row(int row) => Enumerable.Range(0, start.Features).Select(at => row > 0 && at % row == 0 ? 1f : 0f);
        return new SentExamples(new TrainerMessage.Examples(0, Rows, start.Features, start.Classes, start.Targets),
            [.. Enumerable.Range(0, Rows).SelectMany(Row)], new float[Rows * Math.Max(1, start.Targets)]);
    }

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows) => (Gather(fetch, about.Features, rows), about.Classes > 0
        ? Gather(CopyFrom(answers, 1), 1, rows).flatten().to_type(int64)
        : Gather(CopyFrom(answers, about.Targets), about.Targets, rows));

    public Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows)
    {
        using var scope = NewDisposeScope();
        (Tensor inputs, Tensor targets) = Load(rows);
        if (Picture is [var channels, var height, var width])
        {
            inputs = inputs.view(-1, channels, height, width);
            inputs = ExpandsGrey ? ColourProbe.Expand(inputs) : inputs;
        }

        if (HasNoLabel)
        {
            return new() { [NamedExamples.Inputs] = scope.MoveToOuter(inputs) };
        }

        scope.MoveToOuter(inputs, targets);
        return new() { [NamedExamples.Inputs] = inputs, [NamedExamples.Targets] = targets };
    }

    public static FetchRows CopyFrom(float[] all, int width) => (rows, into) =>
    {
        for (int i = 0; i < rows.Length; i++)
        {
            all.AsSpan(rows[i] * width, width).CopyTo(into[(i * width)..]);
        }
    };

    private static Tensor Gather(FetchRows copy, int width, ReadOnlySpan<int> rows)
    {
        // Scoring a large folder would otherwise leave a hole in the heap for each batch.
        NativeHeap.TrimIfGrown();
        Tensor batch = empty([rows.Length, width], float32, CPU);
        copy(rows, HostMemory.ValuesOf(batch));
        return batch;
    }
}

/// <summary>A data set from <see cref="ICustomData"/>.</summary>
internal sealed class CustomExamples(utils.data.Dataset<IList<Tensor>> set) : IExamples
{
    public int Count { get; } = checked((int)set.Count);

    /// <summary>A user's loop also accepts items that have only an input.</summary>
    public Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows)
    {
        IList<Tensor>[] items = [.. rows.ToArray().Select(row => DatasetItems.Read(set, row, item => item))];
        string[] keys = [NamedExamples.Inputs, NamedExamples.Targets];
        if (items.Any(item => item.Count is 0 or > 2))
        {
            throw new ShareableException("each item of the data set must have an input, and may have a target. For more "
                + "tensors, use a data set whose items are dictionaries");
        }

        return keys.Take(items[0].Count).Index()
            .ToDictionary(key => key.Item, key => DatasetItems.Stack(key.Item, items.Select(item => item[key.Index])));
    }

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows)
    {
        IList<Tensor>[] items = [.. rows.ToArray().Select(row => DatasetItems.Read(set, row, item => item))];
        if (items.Any(item => item.Count != 2))
        {
            throw new ShareableException("each item of the data set must have two tensors: an input and its target");
        }

        Tensor inputs = DatasetItems.Stack(NamedExamples.Inputs, items.Select(item => item[0]));
        Tensor targets = DatasetItems.Stack(NamedExamples.Targets, items.Select(item => item[1]));
        return (inputs, targets.is_floating_point() ? targets : targets.to_type(int64));
    }
}
