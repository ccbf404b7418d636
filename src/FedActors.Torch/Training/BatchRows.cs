using System.Reflection;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>
/// The number of examples in a batch of a user's loader. It is not always the first dimension, where <c>pad_sequence</c> and
/// <c>LSTM</c> have the time.
/// </summary>
/// <param name="IfTimeMajor">The other possible number, if the batch does not tell; otherwise the same.</param>
internal readonly record struct BatchRows(long Likely, long IfTimeMajor)
{
    public BatchRows(long rows)
        : this(rows, rows)
    {
    }

    public long Least => Math.Min(Likely, IfTimeMajor);

    /// <summary>Returns null unless the batch lists the indices of examples, which the loop then reads itself.</summary>
    public static int? CountIndices(object? batch) => (batch as ICollection<int>)?.Count ?? (batch as ICollection<long>)?.Count;

    /// <param name="read">The number of examples that the loader has read for this batch; 0 if it has read them before.</param>
    /// <param name="usual">The weight of a batch of an unknown type.</param>
    public static BatchRows Count(object? batch, int read, int usual)
    {
        long[][] shapes = [.. ListTensors(batch).Select(tensor => tensor.shape).Where(shape => shape is not [])];
        if (shapes is [])
        {
            return new(usual);
        }

        long[] shared = [.. shapes[0].Take(2).Where(size => shapes.All(shape => shape.Take(2).Contains(size)))];
        long[] possible = shared is [] ? [.. shapes.Select(shape => shape[0])] : shared;
        return possible.Contains(read) ? new(read) : new(possible[0], possible[^1]);
    }

    private static IEnumerable<Tensor> ListTensors(object? batch) => batch switch
    {
        null => [],
        Tensor tensor => [tensor],
        IEnumerable<KeyValuePair<string, Tensor>> named => named.Select(each => each.Value),
        IEnumerable<Tensor> listed => listed,
        ITuple tuple => Enumerable.Range(0, tuple.Length).SelectMany(at => ListTensors(tuple[at])),
        _ => batch.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(member => member.GetValue(batch)).OfType<Tensor>(),
    };
}
