using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>A set of examples, from which batches are copied.</summary>
internal interface IExamples
{
    int Count { get; }

    /// <summary>Returns a batch. Its targets are int64 classes or floating-point values.</summary>
    (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows);
}

/// <summary>Examples that FedActors has read and encoded.</summary>
/// <param name="features">The features, float32[rows x features].</param>
/// <param name="answers">One class per row, or the target values.</param>
internal sealed class SentExamples(TrainerMessage.Examples about, float[] features, float[] answers) : IExamples
{
    public int Count => about.Rows;

    /// <summary>Returns four distinct examples of zeros and ones, which are also valid indices of an embedding.</summary>
    public static SentExamples Sample(TrainerMessage.Start start)
    {
        const int Rows = 4;
        IEnumerable<float> Row(int row) => Enumerable.Range(0, start.Features).Select(at => row > 0 && at % row == 0 ? 1f : 0f);
        return new SentExamples(new TrainerMessage.Examples(0, Rows, start.Features, start.Classes, start.Targets),
            [.. Enumerable.Range(0, Rows).SelectMany(Row)], new float[Rows * Math.Max(1, start.Targets)]);
    }

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows) => (Gather(features, about.Features, rows),
        about.Classes > 0 ? Gather(answers, 1, rows).flatten().to_type(int64) : Gather(answers, about.Targets, rows));

    private static Tensor Gather(float[] all, int width, ReadOnlySpan<int> rows)
    {
        Tensor batch = empty([rows.Length, width], float32, CPU);
        Span<float> into = HostMemory.ValuesOf(batch);
        for (int i = 0; i < rows.Length; i++)
        {
            all.AsSpan(rows[i] * width, width).CopyTo(into[(i * width)..]);
        }

        return batch;
    }
}

/// <summary>A data set from <see cref="ICustomData"/>.</summary>
internal sealed class CustomExamples(utils.data.Dataset<IList<Tensor>> set) : IExamples
{
    public int Count { get; } = checked((int)set.Count);

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows)
    {
        IList<Tensor>[] items = [.. rows.ToArray().Select(row => set.GetTensor(row))];
        if (items.Any(item => item.Count != 2))
        {
            throw new ShareableException("each item of the data set must have two tensors: an input and its target");
        }

        Tensor targets = stack(items.Select(item => item[1]));
        return (stack(items.Select(item => item[0])), targets.is_floating_point() ? targets : targets.to_type(int64));
    }
}
