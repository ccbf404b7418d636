using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>The training rows or the validation rows of a user's data set.</summary>
internal sealed class SelectedExamples(IExamples all, IReadOnlyList<int> selected) : IExamples
{
    public int Count => selected.Count;

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows) => all.Load(Locate(rows));

    public Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows) => all.LoadNamed(Locate(rows));

    public Dictionary<string, Tensor> LoadOne(int row) => all.LoadOne(selected[row]);

    private int[] Locate(ReadOnlySpan<int> rows) => Array.ConvertAll(rows.ToArray(), row => selected[row]);
}
