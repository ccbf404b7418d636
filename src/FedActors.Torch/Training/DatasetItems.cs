using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Reads and stacks the items of a user's data set, and explains the usual mistakes in them.</summary>
internal static class DatasetItems
{
    /// <param name="list">Returns an item's tensors.</param>
    /// <exception cref="ShareableException">The data set has kept a tensor of an earlier batch.</exception>
    public static TItem Read<TItem>(utils.data.Dataset<TItem> set, int row, Func<TItem, IEnumerable<Tensor>> list)
    {
        try
        {
            TItem item = set.GetTensor(row);
            return list(item).Any(tensor => tensor.IsInvalid) ? throw Cached(set) : item;
        }
        catch (ObjectDisposedException error) when (UserFault.IsOfTensor(error))
        {
            throw Cached(set);
        }
    }

    /// <param name="key">The name of the tensors in their items.</param>
    /// <exception cref="ShareableException">The tensors differ in shape.</exception>
    public static Tensor Stack(string key, IEnumerable<Tensor> tensors)
    {
        Tensor[] all = [.. tensors];
        try
        {
            return stack(all);
        }
        catch (ExternalException) when (all.Any(tensor => !tensor.shape.SequenceEqual(all[0].shape)))
        {
            throw new ShareableException($"the \"{key}\" tensors of the data set's items differ in shape, so they cannot form a "
                + "batch. Pad them in GetTensor, or loop over task.Batches(loader) with a collate function in both Train and "
                + "Evaluate (docs/reference/deep-networks.md#batch-unequal-sequences)");
        }
    }

    private static ShareableException Cached(object set) => new($"{set.GetType().Name}.GetTensor uses a tensor that was disposed "
        + "with an earlier batch. Call DetachFromDisposeScope() on each tensor that it caches, or load them in the constructor");
}
