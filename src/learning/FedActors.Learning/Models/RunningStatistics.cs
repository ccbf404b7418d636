using System.Numerics.Tensors;

namespace FedActors.Learning.Models;

/// <summary>Measures the statistics of batch normalisation on some examples, whose labels have no effect.</summary>
/// <returns>The model with those statistics; null if they cannot be measured.</returns>
internal delegate float[]? StatisticsMeter(ExampleSet examples, float[] model);

/// <summary>Reads and writes the running statistics of batch normalisation in a model's vector.</summary>
internal static class RunningStatistics
{
    /// <summary>The number of examples on which statistics are measured. A mean then errs by 1/16 of a deviation.</summary>
    public const int Rows = 256;

    /// <summary>The fewest examples that have a variance.</summary>
    public const int RowsMin = 2;

    public static string DescribeShortage(long rows) =>
        $"only {rows} can be used. Give about {Rows} that are typical of the site, with its usual mix of classes.";

    /// <summary>Returns the same rows for the same number of examples, in random order, because files are often sorted.</summary>
    public static int[] DrawRows(int examples)
    {
        int[] rows = [.. Enumerable.Range(0, examples)];
        new SeededRandom(0, 0, 0, RandomPurpose.BatchOrder).Shuffle(rows.AsSpan());
        return rows[..Math.Min(Rows, examples)];
    }

    /// <summary>Returns the values of all statistics, in the order of the vector.</summary>
    public static float[] Read(ModelShape shape, float[] vector) =>
        [.. shape.Statistics.SelectMany(tensor => vector.Skip(tensor.Offset).Take(tensor.Length))];

    public static void Clear(ModelShape shape, Span<float> vector)
    {
        foreach (TensorShape tensor in shape.Statistics)
        {
            vector.Slice(tensor.Offset, tensor.Length).Clear();
        }
    }

    /// <summary>Makes an update lead from the statistics of one model to those of another.</summary>
    public static void WriteChange(ModelShape shape, ReadOnlySpan<float> from, ReadOnlySpan<float> to, Span<float> update)
    {
        foreach (TensorShape tensor in shape.Statistics)
        {
            Range place = tensor.Offset..(tensor.Offset + tensor.Length);
            TensorPrimitives.Subtract(to[place], from[place], update[place]);
        }
    }

    /// <summary>Returns a copy of a model with other statistics, or null if those are not valid.</summary>
    /// <param name="measured">The values of all statistics, in the order of the vector.</param>
    public static float[]? Replace(ModelShape shape, ReadOnlySpan<float> model, ReadOnlySpan<float> measured)
    {
        if (measured.Length != shape.Statistics.Sum(tensor => tensor.Length) || !TensorPrimitives.IsFiniteAll(measured))
        {
            return null;
        }

        float[] adapted = [.. model];
        foreach (TensorShape tensor in shape.Statistics)
        {
            Span<float> place = adapted.AsSpan(tensor.Offset, tensor.Length);
            measured[..tensor.Length].CopyTo(place);
            BufferStep.KeepValid(tensor, model.Slice(tensor.Offset, tensor.Length), place);
            measured = measured[tensor.Length..];
        }

        return adapted;
    }
}
