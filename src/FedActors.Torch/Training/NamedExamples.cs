using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>A user's data set whose items are tensors by name.</summary>
internal sealed class NamedExamples(utils.data.Dataset<Dictionary<string, Tensor>> set) : IExamples
{
    /// <summary>The keys that TorchSharp's own data sets use.</summary>
    public const string Inputs = "data", Targets = "label";

    public int Count { get; } = checked((int)set.Count);

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows)
    {
        Dictionary<string, Tensor> batch = LoadNamed(rows);
        if (!batch.TryGetValue(Inputs, out Tensor? inputs) || !batch.TryGetValue(Targets, out Tensor? targets))
        {
            throw new ShareableException($"the data set's items need the keys \"{Inputs}\" and \"{Targets}\", unless a "
                + $"{nameof(TorchTrainer)} overrides both Train and Evaluate");
        }

        return (inputs, targets.is_floating_point() ? targets : targets.to_type(int64));
    }

    public Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows)
    {
        Dictionary<string, Tensor>[] items = [.. rows.ToArray().Select(LoadOne)];
        return items[0].Keys.ToDictionary(key => key, key => DatasetItems.Stack(key, items.Select(item => item[key])));
    }

    public Dictionary<string, Tensor> LoadOne(int row) => DatasetItems.Read(set, row, item => item.Values);
}

/// <summary>The examples of a site whose data FedActors does not read.</summary>
/// <param name="Test">Null if there are none.</param>
internal sealed record OwnExamples(IExamples Train, IExamples? Test)
{
    public static OwnExamples From(SiteData data) =>
        new(new CustomExamples(data.Train), data.Test is null ? null : new CustomExamples(data.Test));

    public static OwnExamples From(utils.data.Dataset train, utils.data.Dataset? test) =>
        new(new NamedExamples(train), test is null ? null : new NamedExamples(test));

    /// <summary>Returns the class of each training example; none unless every label is an integer, 0 or 1.</summary>
    public float[] ReadClasses()
    {
        var classes = new float[Train.Count];
        for (int row = 0; row < classes.Length; row++)
        {
            using var scope = NewDisposeScope();
            if (Train.LoadOne(row).GetValueOrDefault(NamedExamples.Targets) is not { NumberOfElements: 1 } label)
            {
                return [];
            }

            classes[row] = label.ToSingle();
            if (label.is_floating_point() && classes[row] is not (0 or 1))
            {
                return [];
            }
        }

        return classes;
    }
}
