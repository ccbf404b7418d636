using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>The data sets of several sites, one after another.</summary>
internal sealed class PooledExamples(IReadOnlyList<IExamples> sites) : IExamples
{
    public int Count { get; } = sites.Sum(site => site.Count);

    public (Tensor Inputs, Tensor Targets) Load(ReadOnlySpan<int> rows)
    {
        (Tensor Inputs, Tensor Targets)[] items = [.. rows.ToArray().Select(Locate).Select(at => at.Site.Load([at.Row]))];
        return (cat([.. items.Select(item => item.Inputs)]), cat([.. items.Select(item => item.Targets)]));
    }

    public Dictionary<string, Tensor> LoadNamed(ReadOnlySpan<int> rows)
    {
        Dictionary<string, Tensor>[] items = [.. rows.ToArray().Select(LoadOne)];
        return items[0].Keys.ToDictionary(key => key, key => DatasetItems.Stack(key, items.Select(item => item[key])));
    }

    public Dictionary<string, Tensor> LoadOne(int row)
    {
        (IExamples site, int own) = Locate(row);
        return site.LoadOne(own);
    }

    private (IExamples Site, int Row) Locate(int row)
    {
        int site = 0;
        for (; row >= sites[site].Count; site++)
        {
            row -= sites[site].Count;
        }

        return (sites[site], row);
    }
}
